package io.muster.bench.chaos;

import io.muster.etcdctl.Etcdctl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `etcdctl`, run in this process: 100,000 processes would take too long. It uses only v2, because a v3 lock beside
/// each v2 lock would hide that lock's faults.
///
/// @param endpoints in the order in which they are asked
record EtcdctlCalls(List<String> endpoints) {
    EtcdctlCalls {
        endpoints = List.copyOf(endpoints);
    }

    /// @param errors its standard error
    record Done(int exitCode, String errors) {
        boolean succeeded() {
            return exitCode == 0;
        }
    }

    /// Gets each line of the output at once, in the thread of the command. An exception closes the output.
    interface Reader {
        void read(String line) throws IOException;
    }

    private static final class Lines extends OutputStream {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private final Reader reader;

        private Lines(Reader reader) {
            this.reader = reader;
        }

        @Override
        public void write(int octet) throws IOException {
            if (octet != '\n') {
                line.write(octet);
                return;
            }
            String text = line.toString(StandardCharsets.UTF_8);
            line.reset();
            reader.read(text);
        }
    }

    /// Runs one command line.
    Done run(Reader reader, List<String> words) {
        List<String> args = new ArrayList<>(List.of("--no-sync"));
        args.addAll(words);
        var errors = new ByteArrayOutputStream();
        int exitCode = Etcdctl.run(
                args,
                Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINTS", String.join(",", endpoints)),
                InputStream.nullInputStream(),
                new PrintStream(new Lines(reader), false, StandardCharsets.UTF_8),
                new PrintStream(errors, false, StandardCharsets.UTF_8));
        return new Done(exitCode, errors.toString(StandardCharsets.UTF_8));
    }
}
