package io.muster.member.peer;

import io.muster.common.net.Disconnects;
import io.muster.common.os.Reason;
import io.muster.common.tls.TlsAdvice;
import io.muster.common.tls.TlsRefusal;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers how the last attempt at each URL of one link failed. For any thread.
final class LinkAttempts {
    // A refusal's alert can be lost when the other side closes at once.
    private static final int CLOSURES_TO_FORGET = 5;

    private final boolean hasSecret;
    private final Map<String, Failed> failures = new ConcurrentHashMap<>();

    private record Failed(IOException fault, int closuresSince) {}

    /// The connection was accepted, but the hello got no response in time.
    static final class HelloTimeout extends SocketTimeoutException {
        private static final long serialVersionUID = 1L;

        HelloTimeout(String message) {
            super(message);
        }
    }

    LinkAttempts(boolean hasSecret) {
        this.hasSecret = hasSecret;
    }

    void succeeded() {
        failures.clear();
    }

    /// Returns the failure for the log, with the likely cause if its message does not show one.
    IOException failed(String url, IOException fault) {
        failures.merge(
                url,
                new Failed(fault, 0),
                (before, now) -> Disconnects.caused(fault)
                                && TlsRefusal.of(before.fault()).isPresent()
                                && before.closuresSince() < CLOSURES_TO_FORGET
                        ? new Failed(before.fault(), before.closuresSince() + 1)
                        : now);
        return TlsRefusal.of(fault).orElse(null) instanceof TlsRefusal.OwnCertificateRejected cause
                ? new IOException(
                        Reason.of(fault) + "; "
                                + TlsAdvice.of(cause, "", hasSecret, "this member")
                                        .line(),
                        fault)
                : fault;
    }

    /// @param urls the member's present peer URLs
    /// @param self this member, for the advice
    Optional<DialFailure> at(List<String> urls, String self) {
        return urls.stream().flatMap(url -> at(url, self).stream()).findFirst();
    }

    private Optional<DialFailure> at(String url, String self) {
        Failed last = failures.get(url);
        if (last == null) {
            return Optional.empty();
        }
        Throwable fault = Objects.requireNonNullElse(last.fault().getCause(), last.fault());
        return fault instanceof HelloTimeout
                ? Optional.of(new DialFailure.Silent(url))
                : TlsRefusal.of(fault)
                        .map(cause -> new DialFailure.RefusedByTls(
                                url, cause, TlsAdvice.of(cause, Reason.of(fault), hasSecret, self)));
    }
}
