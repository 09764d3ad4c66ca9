package io.muster.host.process;

import io.muster.common.bytes.JsonWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A line of the log as etcd's zap writes it.
final class JsonLine {
    private JsonLine() {}

    static String of(
            Instant time, String level, String caller, String message, LogFields fields, @Nullable Throwable thrown) {
        JsonWriter line = new JsonWriter()
                .open()
                .member("level", level.toLowerCase(Locale.ROOT))
                .member("ts", time.truncatedTo(ChronoUnit.MILLIS).toString())
                .member("caller", caller)
                .member("msg", message);
        fields.addTo(line);
        if (thrown != null) {
            StringWriter trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace));
            line.member("error", thrown.toString()).member("stacktrace", trace.toString());
        }
        return new String(line.close().toByteArray(), StandardCharsets.UTF_8);
    }
}
