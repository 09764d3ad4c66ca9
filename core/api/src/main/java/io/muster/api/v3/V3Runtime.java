package io.muster.api.v3;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.api.v3.call.V3Policy;
import io.muster.common.admission.MemoryPool;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.member.MemberView;
import io.muster.member.v3.V3Settings;
import org.jspecify.annotations.Nullable;

/// A member's v3 services with their threads. They start with the first v3 call, or once the member has v3 data, whose
/// leases must expire without any client.
public final class V3Runtime implements AutoCloseable {
    private final MemberView member;
    private final V3Settings settings;
    private final V3Policy policy;
    private final Scheduler scheduler;
    private final MeterRegistry meters;
    private final MemoryPool memory = MemoryPool.ofProcess();

    // Guarded by this.
    private @Nullable RunningServices running;
    private boolean closed;

    public V3Runtime(MemberView member, V3Settings settings, MeterRegistry meters) {
        this(member, settings, V3Policy.DEFAULT, Scheduler.SYSTEM, meters);
    }

    public V3Runtime(
            MemberView member, V3Settings settings, V3Policy policy, Scheduler scheduler, MeterRegistry meters) {
        this.scheduler = scheduler;
        this.policy = policy;
        this.member = member;
        this.settings = settings;
        this.meters = meters;
        var _ = member.v3InUse().thenRun(() -> Thread.ofPlatform()
                .name("v3 starter")
                .daemon()
                .start(member.conditions().add(BackgroundJob.V3_SERVICES).guard(this::startUnlessClosed)));
    }

    /// The memory of the member's clients, which the services share with the client port.
    public MemoryPool memory() {
        return memory;
    }

    /// The first call loads many classes, so it must not be made on a thread that serves other clients.
    public synchronized V3Dispatcher dispatcher() {
        if (running == null) {
            running = new RunningServices(member, settings, policy, scheduler, memory, meters);
            if (closed) {
                running.close();
            }
        }
        return running.dispatcher();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (running != null) {
            running.close();
        }
    }

    private synchronized void startUnlessClosed() {
        if (!closed) {
            dispatcher();
        }
    }
}
