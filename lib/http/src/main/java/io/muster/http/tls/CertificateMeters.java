package io.muster.http.tls;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.function.Supplier;

/// The metric of the certificates' expiry.
///
/// @param expiries in seconds since 1970, by the flag that names each certificate
public record CertificateMeters(Supplier<Map<String, Long>> expiries) implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry meters) {
        for (String flag : expiries.get().keySet()) {
            Gauge.builder("muster_certificate_expiration_timestamp_seconds", () -> expiry(flag))
                    .description("When the certificate in use expires, in seconds since 1970.")
                    .tag("flag", flag)
                    .strongReference(true)
                    .register(meters);
        }
    }

    private double expiry(String flag) {
        Long end = expiries.get().get(flag);
        return end == null ? Double.NaN : end.doubleValue();
    }
}
