package io.muster.api.console;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.member.MemberStores;
import io.muster.member.v3.V3Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/// What the front page shows of this member's v3 store and of the backup. The numbers are those of `/metrics`,
/// so reading them needs no quorum and does not load v3.
public record StoreFacts(MemberStores member, V3Settings settings, MeterRegistry meters) {
    record Fact(String name, String value) {}

    List<Fact> now() {
        List<Fact> facts = new ArrayList<>(settings.enabled() ? v3() : List.of());
        facts.add(new Fact("Backup age", backupAge()));
        return facts;
    }

    private List<Fact> v3() {
        OptionalLong revision = gauge("etcd_debugging_mvcc_current_revision");
        OptionalLong total = gauge("etcd_mvcc_db_total_size_in_bytes");
        OptionalLong used = gauge("etcd_mvcc_db_total_size_in_use_in_bytes");
        if (revision.isEmpty() || total.isEmpty() || used.isEmpty()) {
            return List.of(new Fact("v3 store", member.v3InUse().isDone() ? "Loading" : "No data"));
        }
        long quota = settings.quotaBytes();
        return List.of(
                new Fact("v3 revision", String.format(Locale.ROOT, "%,d", revision.getAsLong())),
                new Fact("v3 size", KeyRow.size(total.getAsLong()) + ", " + KeyRow.size(used.getAsLong()) + " in use"),
                new Fact(
                        "Quota",
                        quota > 0 ? KeyRow.size(quota) + ", " + 100 * used.getAsLong() / quota + "% used" : "None"));
    }

    private String backupAge() {
        OptionalLong seconds = gauge("muster_backup_age_seconds");
        if (seconds.isEmpty()) {
            return "No continuous backup";
        }
        // Until then, the age is only the uptime.
        return gauge("muster_backup_restorable").orElse(0) == 0
                ? "No complete backup seen"
                : Expiry.span(seconds.getAsLong());
    }

    private OptionalLong gauge(String name) {
        Gauge gauge = meters.find(name).gauge();
        double value = gauge == null ? Double.NaN : gauge.value();
        return Double.isNaN(value) ? OptionalLong.empty() : OptionalLong.of((long) value);
    }
}
