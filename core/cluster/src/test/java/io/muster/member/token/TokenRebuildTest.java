package io.muster.member.token;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.TokenCredential;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// Members rebuild a token on a plain keyspace, and crash, while new machines follow the protocol of etcd 3.6.
class TokenRebuildTest {
    private static final int SEEDS = 1000;
    private static final int SIZE = 3;
    private static final TokenCredential CREDENTIAL = TokenCredential.generate(new SecureRandom());
    private static final List<String> CLAIMS = List.of(claim(1, 2, 3), claim(1, 2, 4));

    @Test
    void noMachineBootstrapsOnALostToken() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Race race = new Race(seed, false);

            race.run();

            assertEquals(List.of(), race.bootstrapped, "seed " + seed);
            race.requireHeals();
        }
    }

    @Test
    void clusterNeverCompletesTheListOfWaitingMachines() {
        int evictions = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Race race = new Race(seed, true);

            race.run();

            for (List<TokenValue> list : race.bootstrapped) {
                assertTrue(list.stream().noneMatch(TokenRebuildTest::isMember), "seed " + seed + ": " + list);
            }
            race.requireHeals();
            evictions += race.created.stream().anyMatch(value -> value.key().equals(TokenRebuild.EVICTION)) ? 1 : 0;
        }
        assertTrue(evictions > SEEDS / 10, evictions + " evictions");
    }

    @Test
    void tokenThatMachinesFillFirstStaysTheirs() {
        int filled = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Race race = new Race(seed, true);
            race.crashes = false;

            race.run();

            if (!race.bootstrapped.isEmpty()) {
                filled++;
                assertFalse(race.state().publication().exists(), "seed " + seed);
                assertTrue(race.state().isFull(), "seed " + seed);
            }
        }
        assertTrue(filled > SEEDS / 10, filled + " filled");
    }

    private static String claim(int... ids) {
        List<MemberInfo> members = new ArrayList<>();
        for (int id : ids) {
            members.add(InitialCluster.member("m" + id, List.of("http://m" + id + ":2380"), "other"));
        }
        var cluster = new PublishedCluster(7, 1, CREDENTIAL.key(), members);
        return CREDENTIAL.sign(TokenClaim.of(cluster, "token", SIZE).lines());
    }

    private static boolean isMember(TokenValue registration) {
        return registration.text().startsWith("m");
    }

    /// A keyspace that carries out the waiting requests in a random order.
    private static final class Race implements TokenService {
        private final int seed;
        private final Random random;
        private final Map<TokenKey, TokenValue> keys = new LinkedHashMap<>();
        private final List<TokenValue> created = new ArrayList<>();
        private final List<Runnable> requests = new ArrayList<>();
        private final List<List<TokenValue>> bootstrapped = new ArrayList<>();
        private final List<Runnable> watches = new ArrayList<>();
        private boolean crashes = true;
        private long index;

        Race(int seed, boolean hasSize) {
            this.seed = seed;
            this.random = new Random(seed * 7919L);
            if (hasSize) {
                put(TokenKey.SIZE, Integer.toString(SIZE));
            }
        }

        void run() {
            for (int machine = 1; machine <= 4; machine++) {
                TokenKey key = new TokenKey("f" + machine);
                later(random.nextInt(12), () -> boot(key));
            }
            for (String claim : crashes ? CLAIMS : CLAIMS.subList(0, 1)) {
                later(random.nextInt(12), () -> rebuild(claim));
            }
            drain();
            watches.forEach(Runnable::run);
        }

        void requireHeals() {
            crashes = false;
            rebuild(CLAIMS.getFirst());
            drain();
            assertTrue(state().isFull(), "seed " + seed);
        }

        private void later(int turns, Runnable task) {
            requests.add(turns == 0 ? task : () -> later(turns - 1, task));
        }

        private void drain() {
            while (!requests.isEmpty()) {
                requests.remove(random.nextInt(requests.size())).run();
                List<TokenValue> first =
                        state().registrations().stream().limit(SIZE).toList();
                if (state().members() > 0 && first.stream().anyMatch(TokenRebuildTest::isMember)) {
                    assertEquals(
                            SIZE,
                            first.stream().filter(TokenRebuildTest::isMember).count(),
                            "seed " + seed);
                }
            }
        }

        private void rebuild(String claim) {
            var _ = read().thenCompose(before ->
                    before.isFull() ? CompletableFuture.completedFuture(null) : TokenRebuild.run(this, before, claim));
        }

        // The size and the listing, the registration, both again, and then a watch that ignores deletions.
        private void boot(TokenKey self) {
            afterSize(() -> requests.add(() -> {
                if (state().registrations().size() < SIZE) {
                    later(random.nextInt(8), () -> {
                        put(self, "new-" + self.name() + "=http://" + self.name() + ":2380");
                        afterSize(() -> later(random.nextInt(8), () -> await(self)));
                    });
                }
            }));
        }

        private void afterSize(Runnable next) {
            requests.add(() -> {
                if (state().members() > 0) {
                    next.run();
                }
            });
        }

        private void await(TokenKey self) {
            List<TokenValue> seen = new ArrayList<>(state().registrations());
            int from = created.size();
            watches.add(() -> {
                seen.addAll(created.subList(from, created.size()));
                List<TokenValue> list = seen.stream().limit(SIZE).toList();
                List<TokenKey> names = list.stream().map(TokenValue::key).toList();
                if (list.size() == SIZE && names.contains(self) && !names.contains(TokenRebuild.EVICTION)) {
                    bootstrapped.add(list);
                }
            });
        }

        TokenState state() {
            return TokenState.of(List.copyOf(keys.values()));
        }

        private TokenValue put(TokenKey key, String text) {
            TokenValue value = new TokenValue(key, text, ++index);
            keys.put(key, value);
            if (key.isRegistration()) {
                created.add(value);
            }
            return value;
        }

        private TokenValue get(TokenKey key) {
            return keys.getOrDefault(key, TokenValue.absent(key));
        }

        private <T> CompletableFuture<T> request(Supplier<T> effect) {
            CompletableFuture<T> response = new CompletableFuture<>();
            later(crashes && random.nextInt(10) == 0 ? 20 : 0, () -> {
                try {
                    T result = effect.get();
                    if (!crashes || random.nextInt(20) > 0) {
                        response.complete(result);
                    }
                } catch (TokenFailure e) {
                    response.completeExceptionally(e);
                }
            });
            return response;
        }

        private void requireUnchanged(TokenValue before) {
            if (!get(before.key()).equals(before)) {
                throw new TokenFailure(TokenFailure.Kind.OVERTAKEN, "changed");
            }
        }

        @Override
        public CompletableFuture<TokenState> read() {
            return request(this::state);
        }

        @Override
        public CompletableFuture<TokenValue> read(TokenKey key) {
            return request(() -> get(key));
        }

        @Override
        public CompletableFuture<TokenValue> replace(TokenValue before, String text) {
            return request(() -> {
                requireUnchanged(before);
                return put(before.key(), text);
            });
        }

        @Override
        public CompletableFuture<Void> delete(TokenValue before) {
            return request(() -> {
                        requireUnchanged(before);
                        return keys.remove(before.key()) != null;
                    })
                    .thenAccept(_ -> {});
        }

        @Override
        public CompletableFuture<Boolean> claim(String text) {
            return request(() -> false);
        }
    }
}
