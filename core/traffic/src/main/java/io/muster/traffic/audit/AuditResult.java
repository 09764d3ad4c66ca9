package io.muster.traffic.audit;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// How a request has ended.
public enum AuditResult {
    OK,
    /// It had no effect, for a reason other than permissions.
    FAILED,
    /// Its credentials were wrong, missing or insufficient.
    DENIED,
    /// It may have taken effect, as after a timeout.
    UNKNOWN;

    @JsonValue
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
