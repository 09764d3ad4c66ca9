package io.muster.host.process;

import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import org.jspecify.annotations.Nullable;

/// Prometheus' naming convention, except that a gauge keeps the suffix `_total`, which several of etcd's have.
public final class EtcdMeterNames extends PrometheusNamingConvention {
    @Override
    public String name(String name, Meter.Type type, @Nullable String baseUnit) {
        return type == Meter.Type.GAUGE && name.endsWith("_total") ? name : super.name(name, type, baseUnit);
    }
}
