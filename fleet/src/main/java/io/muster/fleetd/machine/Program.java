package io.muster.fleetd.machine;

import io.muster.fleet.api.Printout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Programs that print something for people, and end soon.
final class Program {
    /// The time for a program to end.
    static final Duration LIMIT = Duration.ofSeconds(20);

    private static final int BYTES_MAX = 128 << 10;
    private static final int KILLED = 128 + 9;

    private Program() {}

    /// Runs a program to its end, and keeps the end of what it prints.
    static Printout run(List<String> command) throws IOException, InterruptedException {
        Process program = start(command, LIMIT);
        var kept = new ByteArrayOutputStream();
        boolean cut = false;
        try (InputStream output = program.getInputStream()) {
            byte[] piece = new byte[8192];
            for (int size = output.read(piece); size >= 0; size = output.read(piece)) {
                kept.write(piece, 0, size);
                if (kept.size() > 2 * BYTES_MAX) {
                    cut = true;
                    keepEnd(kept);
                }
            }
        }
        if (kept.size() > BYTES_MAX) {
            cut = true;
            keepEnd(kept);
        }
        int status = program.waitFor();
        if (status == KILLED) {
            throw new IOException(command.getFirst() + " did not end within " + LIMIT.toSeconds() + " s");
        }
        String text = kept.toString(StandardCharsets.UTF_8);
        return new Printout(status, cut ? text.substring(text.indexOf('\n') + 1) : text, "", cut);
    }

    private static void keepEnd(ByteArrayOutputStream kept) {
        byte[] all = kept.toByteArray();
        kept.reset();
        kept.write(all, all.length - BYTES_MAX, BYTES_MAX);
    }

    /// Starts a program, and ends it when the time is over.
    static Process start(List<String> command, Duration limit) throws IOException {
        Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
        program.getOutputStream().close();
        Thread.startVirtualThread(() -> end(program, limit));
        return program;
    }

    private static void end(Process program, Duration limit) {
        try {
            if (!program.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                program.destroyForcibly();
            }
        } catch (InterruptedException e) {
            program.destroyForcibly();
        }
    }
}
