package io.muster.host.process;

import io.muster.keyspace.wire.JsonWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// A line of the log as etcd's zap writes it.
final class JsonLine {
    private JsonLine() {}

    static String of(Instant time, Level level, String caller, String message, @Nullable Throwable thrown) {
        JsonWriter line = new JsonWriter()
                .open()
                .member("level", level.name().toLowerCase(Locale.ROOT))
                .member("ts", time.truncatedTo(ChronoUnit.MILLIS).toString())
                .member("caller", caller)
                .member("msg", message);
        if (thrown != null) {
            StringWriter trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace));
            line.member("error", thrown.toString()).member("stacktrace", trace.toString());
        }
        return new String(line.close().toByteArray(), StandardCharsets.UTF_8);
    }
}
