package io.muster.api.v3.maintenance;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.grpc.v3.AlarmType;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The meters of the v3 store's state. Each value is looked up when the meter is read.
record V3StoreMeters(V3Log log) implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry meters) {
        gauge("etcd_debugging_mvcc_keys_total", "Number of v3 keys.", MvccState::keys)
                .register(meters);
        gauge("etcd_debugging_mvcc_current_revision", "The revision of the v3 store.", MvccState::revision)
                .register(meters);
        gauge(
                        "etcd_debugging_mvcc_compact_revision",
                        "The revision of the last compaction.",
                        MvccState::compactRevision)
                .register(meters);
        for (AlarmType type : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
            gauge("muster_alarms", "Active alarms of the v3 store.", state -> (double) state.alarms().stream()
                            .filter(alarm -> alarm.getAlarm() == type)
                            .count())
                    .tag("alarm", type.name())
                    .register(meters);
        }
    }

    private Gauge.Builder<?> gauge(String name, String help, ToDoubleFunction<MvccState> value) {
        return Gauge.builder(name, () -> value.applyAsDouble(log.state()))
                .description(help)
                .strongReference(true);
    }
}
