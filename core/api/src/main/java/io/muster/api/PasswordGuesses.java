package io.muster.api;

import io.muster.traffic.Sender;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The wrong passwords by user and client. After several different ones from a client, only one password
/// per pause is checked. This applies to the right one too. Otherwise an immediate response would reveal the
/// right one. The same user on other clients is not delayed, nor are other users on that client. The same
/// wrong password again is not a new guess, because a program may keep sending an old password.
public final class PasswordGuesses {
    /// The number of wrong passwords without consequences.
    static final int FREE = 10;

    /// The time after which one of them is forgotten.
    public static final Duration PAUSE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(PasswordGuesses.class);
    // Certificates are public, so all claims of one certificate together get only the guesses of this many clients.
    private static final int CLAIMED_CLIENTS = 3;
    private static final String ALL_CLAIMED = "\0";
    private static final int GUESSERS_MAX = 4096;
    private static final Duration MEMORY = Duration.ofHours(1);

    private final InstantSource clock;
    private final Map<Guesser, Tally> tallies = new ConcurrentHashMap<>();

    PasswordGuesses(InstantSource clock) {
        this.clock = clock;
    }

    /// A user name and the client that has sent it.
    ///
    /// @param certificate a name, because a renewal changes the serial number
    /// @param claimed the name in a certificate that a proxy claims; empty for none
    record Guesser(String user, InetAddress address, String certificate, String claimed) {
        Guesser {
            address = address instanceof Inet6Address ? network(address) : address;
        }

        static Guesser of(String user, Sender sender) {
            return new Guesser(user, parse(sender.address()), sender.certificateName(), sender.claimedName());
        }

        /// All clients that this certificate claims at this address.
        Guesser allClaimed() {
            return new Guesser(user, address, certificate, ALL_CLAIMED);
        }

        private static InetAddress parse(String address) {
            try {
                return InetAddress.ofLiteral(address);
            } catch (IllegalArgumentException _) {
                // Such as the zone of an IPv6 address behind a proxy, which this machine lacks.
                return InetAddress.getLoopbackAddress();
            }
        }

        // The owner of one IPv6 address usually has all addresses with the same first 64 bits.
        private static InetAddress network(InetAddress address) {
            try {
                return InetAddress.getByAddress(Arrays.copyOf(Arrays.copyOf(address.getAddress(), 8), 16));
            } catch (UnknownHostException e) {
                throw new IllegalStateException("16 bytes are an address", e);
            }
        }
    }

    /// The refusal to check a password at present.
    public static final class TooMany extends RejectedExecutionException {
        private static final long serialVersionUID = 1L;
    }

    /// Whether a password is already known to be wrong.
    ///
    /// @param password together with the hash that it should match
    /// @throws TooMany when the password must not be checked at present
    boolean knowAsWrong(Guesser guesser, Object password) {
        return !tallies.isEmpty()
                && (knows(guesser, password)
                        || (!guesser.claimed().isEmpty() && knows(guesser.allClaimed(), password)));
    }

    private boolean knows(Guesser guesser, Object password) {
        Tally tally = tallies.get(guesser);
        return tally != null && tally.knows(guesser, password, clock.instant());
    }

    /// Records a wrong password.
    void add(Guesser guesser, Object password) {
        add(guesser, 1, password);
        if (!guesser.claimed().isEmpty()) {
            add(guesser.allClaimed(), CLAIMED_CLIENTS, password);
        }
    }

    private void add(Guesser guesser, int clients, Object password) {
        if (tallies.size() >= GUESSERS_MAX && !tallies.containsKey(guesser)) {
            tallies.keySet().stream().findAny().ifPresent(tallies::remove);
        }
        tallies.computeIfAbsent(guesser, _ -> new Tally(clients)).add(guesser, password, clock.instant());
    }

    private static final class Tally {
        private final SequencedSet<Object> wrong = new LinkedHashSet<>();
        private Instant forgiven = Instant.MIN;
        private @Nullable Instant last;
        private long tries;
        private final int clients;

        Tally(int clients) {
            this.clients = clients;
        }

        synchronized boolean knows(Guesser guesser, Object password, Instant now) {
            forgive(now);
            boolean known = wrong.contains(password);
            if (known || wrong.size() >= FREE * clients) {
                count(guesser, now);
            }
            if (!known && wrong.size() >= FREE * clients) {
                throw new TooMany();
            }
            return known;
        }

        synchronized void add(Guesser guesser, Object password, Instant now) {
            forgive(now);
            // Several passwords may have been checked at the same time.
            if (wrong.add(password) && wrong.size() > FREE * clients) {
                wrong.removeFirst();
            }
            count(guesser, now);
        }

        // When the clock is set back, a new pause starts, which is no longer than usual.
        private void forgive(Instant now) {
            if (wrong.isEmpty() || now.isBefore(forgiven)) {
                forgiven = now;
            }
            Duration pause = PAUSE.dividedBy(clients);
            while (!wrong.isEmpty() && !forgiven.plus(pause).isAfter(now)) {
                wrong.removeFirst();
                forgiven = forgiven.plus(pause);
            }
        }

        // Only the first, tenth, hundredth attempt and so on is logged, so that guesses do not flood the log.
        private void count(Guesser guesser, Instant now) {
            tries = last == null || last.plus(MEMORY).isBefore(now) ? 1 : tries + 1;
            last = now;
            if (clients == 1 && Long.toString(tries).matches("10*")) {
                LOG.warn(
                        "auth: incorrect password for user: {} address={} tries={}",
                        guesser.user(),
                        guesser.address().getHostAddress(),
                        tries);
            }
        }
    }
}
