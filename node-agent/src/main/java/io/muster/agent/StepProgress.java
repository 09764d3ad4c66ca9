package io.muster.agent;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Consumer;

/// Prints the steps of a long command, and repeats the current one while it lasts.
final class StepProgress implements Consumer<String>, AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final PrintWriter out;
    private final Thread ticker;
    private String step = "";
    private long since;

    StepProgress(PrintWriter out) {
        this.out = out;
        this.ticker = Thread.ofVirtual().start(this::tick);
    }

    /// Prints a step unless it is the current one.
    @Override
    public synchronized void accept(String next) {
        String line = next.replaceAll("\\p{Cc}", " ");
        if (!line.equals(step)) {
            step = line;
            since = System.nanoTime();
            out.println(line);
        }
    }

    @Override
    public void close() {
        ticker.interrupt();
    }

    private void tick() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                remind();
            }
        } catch (InterruptedException _) {
            // the command has ended
        }
    }

    private synchronized void remind() {
        long seconds = Duration.ofNanos(System.nanoTime() - since).toSeconds();
        if (!step.isEmpty() && seconds >= INTERVAL.toSeconds()) {
            out.println(step + " (" + seconds + " s)");
        }
    }
}
