package io.muster.traffic.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.traffic.Sender;
import io.muster.traffic.limit.Throttle.Wait;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ThrottleTest {

    private static final Sender APP = sender("app", "");

    private final Map<String, Integer> limits = new HashMap<>(Map.of("app", 10));
    private final Timers time = new Timers();
    private final Throttle throttle =
            new Throttle(() -> limits, name -> name.equals("boss"), new Throttle.Room(1000, 40_000), time);

    private int granted;
    private int refused;

    @Test
    void appliesToUsersAndCertificatesButNotToRoot() {
        limits.put("boss", 1);
        assertTrue(applies(APP));
        assertTrue(applies(sender("", "app")));
        assertTrue(applies(sender("other", "app")));
        assertTrue(applies(sender("app", "boss")));
        assertFalse(applies(sender("boss", "app")));
        assertFalse(applies(sender("App", "")));
        assertFalse(applies(sender("", "")));
    }

    @Test
    void nameThatIsOnlyShownIsNotRoot() {
        limits.put("boss", 1);

        assertTrue(throttle.appliesTo(sender("", "boss"), ""));
        assertFalse(throttle.appliesTo(sender("", "boss"), "boss"));
    }

    @Test
    void claimIsLimitedWithoutUsingUpTheOwnersRate() {
        var claim = new Sender.Claim("app", List.of());
        var proxied = new Sender("", "edge", List.of(), "127.0.0.1", "", "", claim);

        assertTrue(applies(proxied));
        assertEquals(10, done(enter(proxied, 20)));
        assertEquals(10, done(enter(APP, 20)));
    }

    @Test
    void requestsAboveTheBurstWaitInOrderAndAreThenRefused() {
        List<CompletableFuture<Turn>> turns = enter(APP, 100);
        assertEquals(10, done(turns));
        time.pass(510);
        assertEquals(List.of(15L, 15L), List.of(done(turns), done(turns.subList(0, 15))));
        time.pass(480);
        assertEquals(0, throttle.refused());
        time.pass(510);
        assertEquals(100, done(turns));
        assertEquals(
                "etcdserver: too many requests: app is limited to 10 requests per second; this one was not executed,"
                        + " so retry it later",
                assertInstanceOf(Turn.Refused.class, turns.getLast().join()).text());
        assertEquals(90, throttle.delayed() + throttle.refused());
        assertEquals(0, throttle.waiting());
    }

    @Test
    void floodThatRetriesAtOnceGetsItsRateAndFewErrors() {
        for (int i = 0; i < 400; i++) {
            flood();
        }
        time.pass(20_000);
        assertEquals(210, granted, 1);
        assertEquals(400 * 20 / 1.25, refused, 500);
    }

    @Test
    void longWaitGetsItsTurnDuringAFlood() {
        for (int i = 0; i < 400; i++) {
            flood();
        }
        CompletableFuture<Turn> watch = throttle.enter(APP, 0, Wait.WATCH, () -> false);
        time.pass(1700);
        assertEquals(Turn.GRANTED, watch.getNow(null));
    }

    @Test
    void onlyASecondsWorthOfLoginsWaitsLong() {
        var _ = enter(APP, 400);
        List<CompletableFuture<Turn>> logins = Stream.generate(() -> throttle.enter(APP, 0, Wait.LOGIN, () -> false))
                .limit(50)
                .toList();
        time.pass(1500);
        assertEquals(40, done(logins.subList(10, 50)));
        time.pass(1000);
        logins.subList(0, 10).forEach(login -> assertEquals(Turn.GRANTED, login.getNow(null)));
    }

    @Test
    void firstInTheQueueOutwaitsItsTimeout() {
        limits.put("app", 1);
        var _ = enter(APP, 1);
        CompletableFuture<Turn> first = throttle.enter(APP, 0, Wait.V2, () -> false);
        CompletableFuture<Turn> second = throttle.enter(APP, 0, Wait.V2, () -> false);
        time.pass(800);
        assertInstanceOf(Turn.Refused.class, second.getNow(null));
        time.pass(201);
        assertEquals(Turn.GRANTED, first.getNow(null));
    }

    @Test
    void changeReachesWaitingRequests() {
        List<CompletableFuture<Turn>> turns = enter(APP, 300);
        limits.put("app", 100);
        time.pass(50);
        assertEquals(110, done(turns));
        limits.put("app", 1);
        time.pass(500);
        assertEquals(111, done(turns));
        limits.clear();
        time.pass(50);
        assertEquals(300, done(turns));
        assertEquals(0, throttle.refused());
    }

    @Test
    void userAndCertificateBothCountOnce() {
        limits.put("host", 3);
        assertEquals(3, done(enter(sender("app", "host"), 5)));
        assertEquals(5, done(enter(sender("app", "app"), 10)));
    }

    @Test
    void abandonedRequestTakesNoToken() {
        var _ = enter(APP, 10);
        CompletableFuture<Turn> left = throttle.enter(APP, 0, Wait.V3, () -> true);
        CompletableFuture<Turn> next = enter(APP, 1).getFirst();
        time.pass(101);
        assertInstanceOf(Turn.Refused.class, left.getNow(null));
        assertEquals(Turn.GRANTED, next.getNow(null));
    }

    @Test
    void oneNameLeavesPlacesToOthers() {
        limits.put("other", 10);
        var _ = enter(APP, 2000);
        assertEquals(500, throttle.waiting());
        assertEquals(10, done(enter(sender("other", ""), 260)));
    }

    @Test
    void requestWithoutRoomGetsALateError() {
        var _ = enter(APP, 10);
        assertFalse(throttle.enter(APP, 15_000, Wait.V3, () -> false).isDone());
        Turn large = throttle.enter(APP, 15_000, Wait.V3, () -> false).getNow(null);
        CompletableFuture<Void> due =
                assertInstanceOf(Turn.Refused.class, large).due().toCompletableFuture();
        time.pass(990);
        assertFalse(due.isDone());
        time.pass(510);
        assertTrue(due.isDone());
        assertEquals(0, throttle.waiting());
    }

    private void flood() {
        var _ = throttle.enter(APP, 0, Wait.V3, () -> false).thenAccept(turn -> {
            granted += turn instanceof Turn.Granted ? 1 : 0;
            refused += turn instanceof Turn.Refused ? 1 : 0;
            flood();
        });
    }

    private List<CompletableFuture<Turn>> enter(Sender sender, int count) {
        return Stream.generate(() -> throttle.enter(sender, 100, Wait.V3, () -> false))
                .limit(count)
                .toList();
    }

    private boolean applies(Sender sender) {
        return throttle.appliesTo(sender, sender.name());
    }

    private static long done(List<CompletableFuture<Turn>> turns) {
        return turns.stream().filter(CompletableFuture::isDone).count();
    }

    private static Sender sender(String user, String certificateName) {
        return new Sender(user, certificateName, List.of(), "127.0.0.1", "", "", null);
    }

    /// A clock that runs each timer at its exact time.
    private static final class Timers implements Scheduler {

        private record Timer(long due, Runnable task) {}

        private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::due));
        private final Random random = new Random(1);
        private long now;

        void pass(long millis) {
            long end = now + Duration.ofMillis(millis).toNanos();
            while (!timers.isEmpty() && timers.element().due() <= end) {
                Timer next = timers.remove();
                now = next.due();
                next.task().run();
            }
            now = end;
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public long random() {
            return random.nextLong();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            timers.add(new Timer(now + delayNanos, task));
        }

        @Override
        public EventLoop newLoop(String name, Consumer<Throwable> onFault) {
            throw new AssertionError("a throttle needs no thread");
        }

        @Override
        public boolean await(CompletableFuture<?> result, Duration limit) {
            throw new AssertionError("a throttle never blocks");
        }
    }
}
