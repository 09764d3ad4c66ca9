package io.muster.api;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.BCrypt.Version;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategy;
import io.muster.common.bytes.Utf8;
import io.muster.common.tls.Digests;
import io.muster.http.server.FairExecutor;
import io.muster.keyspace.access.User;
import io.muster.traffic.Sender;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// The hashing and checking of passwords with bcrypt, as in etcd.
///
/// A check takes some 50 ms of processor time, so it runs once per hash. After that, a digest of the right
/// password is compared. This digest belongs to the hash, so it is void after a change of the password.
/// Permissions are never cached. Futures complete on the checking threads, so callers must move longer work
/// elsewhere.
public final class Passwords implements AutoCloseable {
    /// etcd's default bcrypt cost.
    public static final int COST = 10;

    /// The bytes of a password that bcrypt uses. It ignores the rest.
    public static final int LENGTH_MAX = 72;

    private static final int WAITING_MAX = 64;
    private static final int REMEMBERED_MAX = 10_000;
    private static final String HASHING = "";
    private static final CompletableFuture<Boolean> RIGHT = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<Boolean> WRONG = CompletableFuture.completedFuture(false);

    /// The digest of a password, with the hash that it matches or is checked against.
    private record Pair(String hash, String digest) {}

    private final LongPasswordStrategy truncating = LongPasswordStrategies.truncate(Version.VERSION_2A);
    private final SecureRandom random = new SecureRandom();
    private final byte[] pepper = random.generateSeed(16);
    private final FairExecutor turns =
            new FairExecutor("password", Math.max(1, Runtime.getRuntime().availableProcessors() / 2), WAITING_MAX);
    private final Map<String, Pair> proven = new ConcurrentHashMap<>();
    private final Map<Pair, CompletableFuture<Boolean>> underway = new ConcurrentHashMap<>();
    private final PasswordGuesses guesses;
    private final int cost;

    /// @param clock the clock by which wrong passwords are forgotten
    /// @param cost the bcrypt cost of new hashes
    public Passwords(InstantSource clock, int cost) {
        this.cost = cost;
        this.guesses = new PasswordGuesses(clock);
    }

    /// The hash of a new password, with its own salt.
    ///
    /// @return fails with [RejectedExecutionException] when too many wait
    public CompletableFuture<String> hash(String password) {
        byte[] bytes = Utf8.encode(password);
        return inTurn(HASHING, () -> {
            byte[] hash = BCrypt.with(Version.VERSION_2A, random, truncating).hash(cost, bytes);
            return new String(hash, StandardCharsets.US_ASCII);
        });
    }

    /// Whether the password is the user's. The future fails with [PasswordGuesses.TooMany] after too many
    /// wrong passwords of this user from this sender. It fails with [RejectedExecutionException] when too
    /// many checks wait.
    ///
    /// @return already complete when the right password is known
    public CompletableFuture<Boolean> fits(User user, String password, Sender from) {
        byte[] bytes = Utf8.encode(password);
        byte[] key = key(bytes);
        // An empty password never authenticates, and bcrypt takes NUL bytes for one.
        if (Arrays.equals(key, new byte[LENGTH_MAX])) {
            return WRONG;
        }
        Pair pair = new Pair(user.passwordHash(), digest(key));
        PasswordGuesses.Guesser guesser = PasswordGuesses.Guesser.of(user.name(), from);
        try {
            if (guesses.knowAsWrong(guesser, pair)) {
                return WRONG;
            }
        } catch (PasswordGuesses.TooMany e) {
            return CompletableFuture.failedFuture(e);
        }
        Pair known = proven.get(user.name());
        if (known != null && known.hash().equals(pair.hash())) {
            if (known.digest().equals(pair.digest())) {
                return RIGHT;
            }
            guesses.add(guesser, pair);
            return WRONG;
        }
        // Many requests with the same password cause one check.
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        CompletableFuture<Boolean> already = underway.putIfAbsent(pair, first);
        if (already != null) {
            return already;
        }
        var _ = inTurn(guesser.toString(), () -> verify(guesser, bytes, pair)).whenComplete((fits, fault) -> {
            underway.remove(pair);
            if (fault == null) {
                first.complete(fits);
            } else {
                first.completeExceptionally(fault);
            }
        });
        return first;
    }

    /// 128 unguessable bits in hexadecimal.
    public String newSecret() {
        byte[] secret = new byte[16];
        random.nextBytes(secret);
        return HexFormat.of().formatHex(secret);
    }

    @Override
    public void close() {
        turns.close();
    }

    private boolean verify(PasswordGuesses.Guesser guesser, byte[] password, Pair pair) {
        boolean fits = BCrypt.verifyer(Version.VERSION_2A, truncating)
                .verify(password, pair.hash().getBytes(StandardCharsets.US_ASCII))
                .verified;
        if (fits) {
            if (proven.size() >= REMEMBERED_MAX) {
                proven.clear();
            }
            proven.put(guesser.user(), pair);
        } else {
            guesses.add(guesser, pair);
        }
        return fits;
    }

    private <T> CompletableFuture<T> inTurn(String lane, Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            turns.submit(lane, () -> {
                try {
                    result.complete(work.get());
                } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    /// What bcrypt hashes: the password and a NUL byte, repeated or cut to its length. Passwords with the same key fit
    /// the same hashes, so the cache must compare keys.
    private static byte[] key(byte[] password) {
        byte[] key = new byte[LENGTH_MAX];
        for (int i = 0; i < key.length; i++) {
            int at = i % (password.length + 1);
            key[i] = at < password.length ? password[at] : 0;
        }
        return key;
    }

    private String digest(byte[] key) {
        MessageDigest sha = Digests.sha256();
        sha.update(pepper);
        sha.update(key);
        return HexFormat.of().formatHex(sha.digest());
    }
}
