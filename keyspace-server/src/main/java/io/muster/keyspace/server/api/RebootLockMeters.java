package io.muster.keyspace.server.api;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.muster.keyspace.Event;
import io.muster.keyspace.reboot.LockStatus;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.server.raft.MemberView;
import java.util.List;

/// How many machines have a place in the reboot lock, by group. A machine that does not come back keeps its place.
final class RebootLockMeters {
    private final MemberView member;
    private final MultiGauge holders;

    RebootLockMeters(MemberView member, MeterRegistry meters) {
        this.member = member;
        this.holders = MultiGauge.builder("muster_reboot_lock_holders")
                .description("Machines that may reboot now, or have not come back.")
                .register(meters);
    }

    /// Looks at the locks once more; before each scrape.
    void update() {
        List<LockStatus> locks =
                member.look(RebootLock.ALL) instanceof Event event ? LockStatus.below(event.node()) : List.of();
        holders.register(
                locks.stream()
                        .map(lock -> MultiGauge.Row.of(
                                Tags.of("group", lock.group()),
                                lock.semaphore().holders().size()))
                        .toList(),
                true);
    }
}
