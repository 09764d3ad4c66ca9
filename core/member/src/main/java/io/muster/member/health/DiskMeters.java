package io.muster.member.health;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// The meters of a member's disk. Each value is looked up when the meter is read.
public final class DiskMeters implements MeterBinder {
    private final Supplier<DiskReport> disk;

    public DiskMeters(Supplier<DiskReport> disk) {
        this.disk = disk;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        gauge(
                "muster_disk_wait_seconds",
                "Longest wait of the log for the disk in the last ten seconds, if it is above a second.",
                report -> report.slow().toMillis() / 1e3,
                meters);
        gauge("muster_disk_free_bytes", "Space left for the log and the snapshots.", DiskReport::freeBytes, meters);
        gauge(
                "muster_writes_refused",
                "1 while writes are rejected because disk space or memory is short.",
                report -> report.refusal() == null ? 0 : 1,
                meters);
    }

    private void gauge(String name, String help, ToDoubleFunction<DiskReport> value, MeterRegistry meters) {
        Gauge.builder(name, () -> value.applyAsDouble(disk.get()))
                .description(help)
                .strongReference(true)
                .register(meters);
    }
}
