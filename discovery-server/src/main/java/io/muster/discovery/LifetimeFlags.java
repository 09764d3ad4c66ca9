package io.muster.discovery;

import io.muster.common.flags.Durations;
import io.muster.discovery.flags.FlagReader;
import io.muster.discovery.http.AdminSecret;
import io.muster.discovery.registry.Lifetimes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// The flags for the lifetimes of tokens and for the administrator.
final class LifetimeFlags {
    private static final String ADMIN_SECRET_FILE = "--admin-secret-file";
    private static final String EXPIRE_INCOMPLETE = "--expire-incomplete";
    private static final String EXPIRE_COMPLETE = "--expire-complete";
    private static final String REMEMBER_EXPIRED = "--remember-expired";
    private static final String NEVER = "never";
    private static final Duration MAX = Duration.ofDays(999_999_999);

    private final FlagReader flags;

    LifetimeFlags(FlagReader flags) {
        this.flags = flags;
    }

    static void addTo(CommandSpec spec) {
        spec.addOption(FlagReader.option(
                "TIME", "TTL of a token that still lacks members, or never (default 7d)", EXPIRE_INCOMPLETE));
        spec.addOption(FlagReader.option("TIME", "TTL of a complete token (default never)", EXPIRE_COMPLETE));
        spec.addOption(FlagReader.option(
                "TIME", "retention of an expired token's status page (default 7d)", REMEMBER_EXPIRED));
        spec.addOption(FlagReader.option(
                "FILE", "its first line is the secret for /admin/tokens (default no access)", ADMIN_SECRET_FILE));
    }

    Lifetimes lifetimes() {
        Lifetimes otherwise = Lifetimes.DEFAULT;
        return new Lifetimes(
                span(EXPIRE_INCOMPLETE, otherwise.incomplete(), true),
                span(EXPIRE_COMPLETE, otherwise.complete(), true),
                span(REMEMBER_EXPIRED, Optional.of(otherwise.remembered()), false)
                        .orElse(otherwise.remembered()));
    }

    Optional<AdminSecret> admin() {
        try {
            return flags.text(ADMIN_SECRET_FILE).map(file -> AdminSecret.in(Path.of(file)));
        } catch (IllegalArgumentException e) {
            flags.fault(ADMIN_SECRET_FILE + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /// Empty for never.
    private Optional<Duration> span(String flag, Optional<Duration> otherwise, boolean mayBeNever) {
        Optional<String> text = flags.text(flag);
        if (text.isEmpty()) {
            return otherwise;
        }
        if (text.get().equals(NEVER) && mayBeNever) {
            return Optional.empty();
        }
        Optional<Duration> span = Durations.parse(text.get(), MAX);
        if (span.isEmpty()) {
            flags.fault(flag + "=" + text.get() + ": use a time such as 90s, 30m, 12h or 7d"
                    + (mayBeNever ? ", or never" : ""));
            return otherwise;
        }
        return span;
    }
}
