package io.muster.common.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/// Why TLS prevented a connection. It is never evidence that the other side has stopped.
public sealed interface TlsRefusal {
    /// The other side's certificate, or its CA, is expired or not yet valid by this machine's clock.
    ///
    /// @param now this machine's time at the check
    /// @param derived whether it is a server's certificate with the dates of [SelfIssued]
    record OutsideValidity(Instant notBefore, Instant notAfter, Instant now, boolean derived) implements TlsRefusal {
        /// What the dates show of the clocks. The text changes at most hourly, so that logs can omit repetitions.
        ///
        /// @param self this side, such as `this machine`
        public String describe(String self) {
            boolean expired = now.isAfter(notAfter);
            if (!derived) {
                return "by the clock of " + self + ", its certificate "
                        + (expired
                                ? "expired " + span(notAfter, now) + " ago"
                                : "becomes valid only in " + span(now, notBefore));
            }
            // The server issued it when its clock showed this, and would have replaced it by the next renewal.
            Instant issued = notAfter.minus(SelfIssued.LIFETIME);
            long least = days(expired ? issued.plus(SelfIssued.RENEWAL) : issued, now);
            return "its clock is about " + least + " to " + (least + SelfIssued.RENEWAL.toDays()) + " days "
                    + (expired ? "behind" : "ahead of") + " the clock of " + self;
        }

        private static String span(Instant from, Instant to) {
            long hours = Duration.between(from, to).toHours();
            return hours < 2 ? "less than 2 hours" : hours < 48 ? hours + " hours" : days(from, to) + " days";
        }

        private static long days(Instant one, Instant other) {
            return Duration.between(one, other).abs().plusHours(12).toDays();
        }
    }

    /// The other side's certificate is from a CA that this side does not trust, such as another secret's.
    ///
    /// @param derived whether that CA is one of a cluster secret
    record UnknownCa(boolean derived) implements TlsRefusal {}

    /// The other side's certificate is trusted, but not for the host that was dialed.
    record WrongName() implements TlsRefusal {}

    /// The other side rejected this side's certificate, or requires one.
    record OwnCertificateRejected() implements TlsRefusal {}

    /// The other side responded without TLS.
    record PlainHttp() implements TlsRefusal {}

    /// This side has a cluster secret and the URL is not `https`. No connection was attempted.
    record PlainUrl() implements TlsRefusal {}

    /// Another cause, such as a revoked certificate or no common cipher suite.
    record Other() implements TlsRefusal {}

    /// An exception that knows its refusal.
    interface Carrier {
        TlsRefusal refusal();
    }

    /// The refusal behind a failed connection; empty if it was merely closed, or failed for another reason.
    static Optional<TlsRefusal> of(Throwable failure) {
        Optional<TlsRefusal> found = Optional.empty();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Carrier known) {
                return Optional.of(known.refusal());
            }
            if (cause instanceof SSLException tls && found.isEmpty()) {
                found = ofRuntime(tls);
            }
        }
        return found;
    }

    // The runtime has no exception types for these, so this is the only place that reads its messages.
    private static Optional<TlsRefusal> ofRuntime(SSLException failure) {
        String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        Matcher alert = Pattern.compile("received fatal alert: (\\w+)").matcher(message);
        if (alert.find()) {
            boolean ofCertificate = alert.group(1).matches(".*certificate.*|unknown_ca|access_denied");
            return Optional.of(ofCertificate ? new OwnCertificateRejected() : new Other());
        }
        if (message.contains("unrecognized ssl message") || message.contains("plaintext connection")) {
            return Optional.of(new PlainHttp());
        }
        boolean closed = message.matches("(?s).*(closed|terminated the handshake|reset|broken pipe|timed out).*");
        return closed ? Optional.empty() : Optional.of(new Other());
    }
}
