package io.muster.api.v2;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.muster.keyspace.Event;
import io.muster.keyspace.reboot.LockStatus;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.member.MemberStores;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// How many machines hold a slot in the reboot lock, and for how long, by group. The lock stores no times, so a
/// holder's age counts from the first scrape of this member that saw it.
final class RebootLockMeters {
    private static final int GROUPS_MAX = 1_000;

    private final MemberStores member;
    private final InstantSource clock;
    private final MultiGauge holders;
    private final MultiGauge ages;

    /// When each holder was first seen, by group.
    private Map<String, Map<String, Instant>> seen = Map.of();

    RebootLockMeters(MemberStores member, InstantSource clock, MeterRegistry meters) {
        this.member = member;
        this.clock = clock;
        this.holders = MultiGauge.builder("muster_reboot_lock_holders")
                .description("Machines that may reboot now, or have not come back.")
                .register(meters);
        this.ages = MultiGauge.builder("muster_reboot_lock_holder_age_seconds")
                .description("How long the oldest holder has held its slot; 0 without holders.")
                .register(meters);
    }

    /// Reads the locks again; before each scrape.
    synchronized void update() {
        List<LockStatus> locks =
                member.look(RebootLock.ALL) instanceof Event event ? LockStatus.below(event.node()) : List.of();
        Instant now = clock.instant();
        Map<String, Map<String, Instant>> groups = new HashMap<>();
        for (LockStatus lock : locks.subList(0, Math.min(locks.size(), GROUPS_MAX))) {
            Map<String, Instant> before = seen.getOrDefault(lock.group(), Map.of());
            Map<String, Instant> since = groups.computeIfAbsent(lock.group(), _ -> new HashMap<>());
            lock.semaphore().holders().forEach(holder -> since.put(holder, before.getOrDefault(holder, now)));
        }
        seen = groups;
        show(holders, Map::size);
        show(ages, since -> {
            Instant oldest =
                    since.values().stream().min(Comparator.naturalOrder()).orElse(now);
            return Math.max(0, Duration.between(oldest, now).toSeconds());
        });
    }

    private void show(MultiGauge gauge, Function<Map<String, Instant>, Number> value) {
        gauge.register(
                seen.entrySet().stream()
                        .map(group ->
                                MultiGauge.Row.of(Tags.of("group", group.getKey()), value.apply(group.getValue())))
                        .toList(),
                true);
    }
}
