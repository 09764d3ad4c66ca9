package io.muster.api.clients;

import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.store.Survey;
import io.muster.member.health.V2Allowance;
import io.muster.traffic.Sender;
import io.muster.traffic.audit.Audit;
import io.muster.traffic.audit.AuditEvent;
import io.muster.traffic.audit.AuditResult;
import io.muster.traffic.audit.KeyInterval;
import io.muster.traffic.audit.KeyUse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// The audit of one HTTP request. A route adds what only it knows. Each v2 write gets a line once its outcome is
/// known, whatever becomes of the client; a request without one gets its line from the dispatcher.
public final class RequestTrail {
    /// For requests that delete no directory.
    public static final Supplier<Survey> NO_KEYS = () -> {
        throw new IllegalStateException("this port has no v2 keys");
    };

    private static final String ATTRIBUTE = RequestTrail.class.getName();
    private static final RequestTrail NONE = new RequestTrail(Audit.OFF, "", () -> AuditEvent.MEMBER, NO_KEYS);

    private final Audit audit;
    private final String operation;
    private final Supplier<Sender> sender;
    private final Supplier<Survey> keys;
    private final List<Consumer<AuditEvent>> details = new CopyOnWriteArrayList<>();
    private volatile @Nullable KeyUse subject;
    private volatile String user = "";
    private volatile boolean recorded;

    /// @param sender asked for each line, because the user is identified later
    public RequestTrail(Audit audit, String operation, Supplier<Sender> sender, Supplier<Survey> keys) {
        this.audit = audit;
        this.operation = operation;
        this.sender = sender;
        this.keys = keys;
    }

    /// The trail of a request; one without effect if the request is not audited.
    public static RequestTrail of(Request request) {
        return request.getAttribute(ATTRIBUTE) instanceof RequestTrail trail ? trail : NONE;
    }

    public void attachTo(Request request) {
        request.setAttribute(ATTRIBUTE, this);
    }

    /// Names a user who has proven the identity in another way than the port knows. Ignores an empty name.
    public void user(String name) {
        if (audit.isOn()) {
            user = name;
        }
    }

    /// See [AuditEvent#detail].
    public void detail(String name, String text) {
        if (audit.isOn()) {
            details.add(event -> event.detail(name, text));
        }
    }

    /// Names the key for the case that no write is submitted.
    public void concerns(String action, Key key, boolean recursive) {
        if (audit.isOn()) {
            subject = use(action, key).withRecursive(recursive);
        }
    }

    /// Submits a write, and logs its outcome.
    public CompletableFuture<Outcome> submit(Keyspace keyspace, KeyCommand command) {
        if (!audit.isOn()) {
            return keyspace.submit(command);
        }
        recorded = true;
        Sender from = sender();
        KeyUse use = use(command);
        if (command instanceof Command.Delete delete && delete.recursive()) {
            // The outcome has no count, and counting a large directory must not hold up the apply thread.
            LongSupplier count = keys.get().counter(delete.key());
            return keyspace.submit(command)
                    .whenCompleteAsync(
                            (outcome, _) -> record(
                                    from, outcome instanceof Event ? use.withDeleted(count.getAsLong()) : use, outcome),
                            Thread::startVirtualThread);
        }
        return keyspace.submit(command).whenComplete((outcome, _) -> {
            boolean created = command instanceof Command.CreateInOrder;
            record(from, created && outcome instanceof Event event ? exactly(use, event) : use, outcome);
        });
    }

    /// Logs a watch at its start, since its end may be days away.
    public void watching(long index) {
        if (audit.logsReads()) {
            recorded = true;
            audit.record(event(true, subject).index(index).ended(sender(), AuditResult.OK, ""));
        }
    }

    /// Logs the request, unless it has a line.
    ///
    /// @param open whether it has passed no check of permissions, so that it counts as a change only with a user
    public void end(boolean read, boolean open, AuditResult result, String reason) {
        if (!recorded) {
            // Without a submitted write, the key is unchanged for certain.
            boolean unchanged = result == AuditResult.UNKNOWN && (read || subject != null);
            Sender from = sender();
            AuditEvent event = event(read, subject).ended(from, unchanged ? AuditResult.FAILED : result, reason);
            audit.record(open && from.user().isEmpty() ? event.withoutEffect() : event);
        }
    }

    // The cause of a failed comparison has the key's value, so only that of a Raft error is logged.
    private void record(Sender from, KeyUse use, @Nullable Outcome outcome) {
        AuditEvent event = event(false, use);
        audit.record(
                switch (outcome) {
                    case Event done -> event.index(done.index()).ended(from, AuditResult.OK, "");
                    case Failure failure
                    when V2Allowance.hasRefused(failure) -> event.ended(from, AuditResult.DENIED, "v2 is full");
                    case Failure failure
                    when failure.code() == ErrorCode.RAFT_INTERNAL ->
                        event.ended(from, AuditResult.UNKNOWN, failure.cause());
                    case Failure failure ->
                        event.index(failure.index())
                                .ended(from, AuditResult.FAILED, failure.code().message());
                    case null -> event.ended(from, AuditResult.UNKNOWN, "internal error");
                });
    }

    private AuditEvent event(boolean read, @Nullable KeyUse use) {
        AuditEvent event =
                use == null ? new AuditEvent("", operation, read) : new AuditEvent("v2", operation, read).add(use);
        details.forEach(detail -> detail.accept(event));
        return event;
    }

    private Sender sender() {
        return user.isEmpty() ? sender.get() : sender.get().as(user);
    }

    private static KeyUse use(KeyCommand command) {
        return switch (command) {
            case Command.Create c -> put(c.key(), c.dir(), c.ttl());
            case Command.Set c -> put(c.key(), c.dir(), c.ttl());
            case Command.Update c -> put(c.key(), c.dir(), c.ttl());
            case Command.CompareAndSwap c -> put(c.key(), false, c.ttl());
            case Command.CreateInOrder c ->
                put(c.directory(), false, c.ttl())
                        .within(KeyInterval.ofPrefix(c.directory().isRoot() ? "/" : c.directory() + "/"));
            case Command.Delete c -> use(KeyUse.DELETE, c.key()).withRecursive(c.recursive());
            case Command.CompareAndDelete c -> use(KeyUse.DELETE, c.key());
        };
    }

    // The TTL of a directory ends all keys in it.
    private static KeyUse put(Key key, boolean directory, @Nullable Duration ttl) {
        KeyUse put = use(KeyUse.PUT, key);
        return ttl == null ? put : put.withTtl(ttl.toSeconds()).withRecursive(directory);
    }

    private static KeyUse exactly(KeyUse asked, Event created) {
        Long ttl = asked.ttl();
        return put(created.node().key(), created.node().dir(), ttl == null ? null : Duration.ofSeconds(ttl));
    }

    private static KeyUse use(String action, Key key) {
        return new KeyUse(action, KeyInterval.ofKey(key.path()));
    }
}
