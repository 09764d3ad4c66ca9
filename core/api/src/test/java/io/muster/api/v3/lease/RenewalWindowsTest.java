package io.muster.api.v3.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RenewalWindowsTest {
    private final RenewalWindows windows = new RenewalWindows(2);

    @Test
    void aBusyConnectionWaitsInOrderAndDelaysNoOther() {
        List<CompletableFuture<Void>> busy =
                Stream.generate(() -> windows.enter("busy")).limit(4).toList();
        assertEquals(List.of(true, true, false, false), done(busy));
        assertTrue(windows.enter("other").isDone());

        windows.leave("other");
        windows.leave("busy");

        assertEquals(List.of(true, true, true, false), done(busy));
    }

    @Test
    void anyNumberOfKeepalivesCanFailAtOnce() {
        assertEquals(List.of(true, true), done(List.of(windows.enter("busy"), windows.enter("busy"))));
        List<CompletableFuture<Void>> refused = Stream.generate(
                        () -> windows.enter("busy").thenRun(() -> windows.leave("busy")))
                .limit(50_000)
                .toList();

        windows.leave("busy");

        assertTrue(refused.stream().allMatch(each -> each.isDone() && !each.isCompletedExceptionally()));
    }

    private static List<Boolean> done(List<CompletableFuture<Void>> turns) {
        return turns.stream().map(CompletableFuture::isDone).toList();
    }
}
