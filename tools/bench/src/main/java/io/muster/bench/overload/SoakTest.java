package io.muster.bench.overload;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/// A soak test of a discovery service with half a gigabyte of memory. Clients use every limit for some minutes.
/// The service must survive, and still have all acknowledged data.
///
/// @param minutes the length of the load
public record SoakTest(int minutes, PrintStream out) {
    private static final int FILLERS = 32;
    private static final long SEED = 1;

    private interface Task {
        long run(FillingClient filler) throws IOException;
    }

    /// Runs the load and checks the data, then restarts the service and checks again.
    ///
    /// @throws IllegalStateException when the service ended, lost data, or used too much memory
    public void measure(Path folder) throws IOException {
        LongAdder refused = new LongAdder();
        List<FillingClient> fillers = new ArrayList<>();
        try (CappedService service = CappedService.start(folder)) {
            out.printf("%n%d minutes of requests of every size, %s%n", minutes, CappedService.OPTIONS);
            for (int i = 0; i < FILLERS; i++) {
                fillers.add(new FillingClient(i, service.url(), SEED, refused));
            }
            long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
            all(fillers, filler -> {
                filler.fill(end);
                return 0;
            });
            out.println("  alive; refused " + refused + " requests");
            tell(service, fillers);
        }
        try (CappedService again = CappedService.start(folder)) {
            out.println("  started again");
            tell(again, fillers);
        }
    }

    private void tell(CappedService service, List<FillingClient> fillers) throws IOException {
        URI url = service.url();
        long found = all(fillers, filler -> filler.check(url));
        out.printf(
                Locale.ROOT,
                "  all %,d acknowledged tokens, registrations and reports are there%n  %s%n",
                found,
                service.memory());
    }

    private static long all(List<FillingClient> fillers, Task task) throws IOException {
        List<Callable<Long>> work = fillers.stream()
                .<Callable<Long>>map(filler -> () -> task.run(filler))
                .toList();
        long sum = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(FILLERS)) {
            for (Future<Long> done : threads.invokeAll(work)) {
                sum += done.get();
            }
            return sum;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the service did not live through it: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
