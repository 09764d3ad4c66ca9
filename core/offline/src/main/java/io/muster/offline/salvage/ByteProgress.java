package io.muster.offline.salvage;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Prints a line for every 256 MiB of a long step.
final class ByteProgress implements LongConsumer {
    private static final long STEP_BYTES = 256 << 20;

    private final String verb;
    private final String what;
    private final Consumer<String> lines;
    private long bytes;

    ByteProgress(String verb, String what, Consumer<String> lines) {
        this.verb = verb;
        this.what = what;
        this.lines = lines;
    }

    @Override
    public void accept(long more) {
        long before = bytes;
        bytes += more;
        if (bytes / STEP_BYTES > before / STEP_BYTES) {
            lines.accept(verb + " " + (bytes >> 20) + " MiB of " + what);
        }
    }
}
