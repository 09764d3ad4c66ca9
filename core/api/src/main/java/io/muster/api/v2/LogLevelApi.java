package io.muster.api.v2;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.javalin.http.Context;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.host.process.LogLevel;
import io.muster.http.server.Routes;
import java.io.IOException;
import java.util.Optional;

/// The API that changes the log level at run time: `/config/local/log`. Source: `admin_guide.md` of etcd 2.3.
final class LogLevelApi {
    private LogLevelApi() {}

    static void addTo(Routes routes) {
        routes.serve("/config/local/log", "PUT", Audience.ADMIN, Body.JSON, LogLevelApi::change);
    }

    private static void change(Context context) {
        Optional<String> asked = read(context.bodyAsBytes());
        if (asked.isEmpty()) {
            Routes.message(context, 400, "Invalid json body");
            return;
        }
        Optional<LogLevel> level = LogLevel.named(asked.get());
        if (level.isEmpty()) {
            Routes.message(context, 400, "Invalid log level " + asked.get());
            return;
        }
        level.get().apply();
        context.status(204).res().setContentType(null);
    }

    /// The requested level; an empty text when there is none, and nothing when the body is malformed. Like
    /// etcd, this reads one value and ignores the rest.
    private static Optional<String> read(byte[] body) {
        JsonNode asked;
        try {
            asked = new ObjectMapper().readTree(body);
        } catch (IOException e) {
            return Optional.empty();
        }
        if (!asked.isObject()) {
            return asked.isNull() ? Optional.of("") : Optional.empty();
        }
        String level = "";
        for (var field : asked.properties()) {
            if (field.getKey().equalsIgnoreCase("level")) {
                if (!field.getValue().isTextual()) {
                    return Optional.empty();
                }
                level = field.getValue().textValue();
            }
        }
        return Optional.of(level);
    }
}
