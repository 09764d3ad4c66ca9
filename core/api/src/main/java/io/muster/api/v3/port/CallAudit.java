package io.muster.api.v3.port;

import com.google.protobuf.Message;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.kv.RequestCheck;
import io.muster.traffic.Sender;
import io.muster.traffic.audit.Audit;
import io.muster.traffic.audit.AuditEvent;
import io.muster.traffic.audit.AuditResult;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Audits v3 calls, whatever their transport. Every method counts as a change unless it is listed here.
record CallAudit(Audit audit) {
    private static final Logger LOG = LoggerFactory.getLogger(CallAudit.class);
    private static final int PENDING_MAX = 64;
    private static final String WATCH = "Watch/Watch";

    // Only a denial of these is logged: they are frequent, and neither show nor change data.
    private static final Set<String> ROUTINE =
            Set.of("Health/Check", "Health/Watch", "Maintenance/Status", "Lease/LeaseKeepAlive");

    private static final Set<String> READS = Set.of(
            "KV/Range",
            "KV/RangeStream",
            WATCH,
            "Lease/LeaseTimeToLive",
            "Lease/LeaseLeases",
            "Cluster/MemberList",
            "Maintenance/Hash",
            "Maintenance/HashKV",
            "Auth/AuthStatus",
            "Auth/UserGet",
            "Auth/UserList",
            "Auth/RoleGet",
            "Auth/RoleList",
            "Election/Leader",
            "Election/Observe");

    // Locks and watches keep only the text of an error.
    private static final List<String> DENIALS = List.of(
            V3Error.PERMISSION_DENIED.text(),
            V3Error.INVALID_TOKEN.text(),
            V3Error.USER_EMPTY.text(),
            V3Error.AUTH_FAILED.text(),
            V3Error.AUTH_OLD_REVISION.text(),
            "against gateway will be ignored and not used as expected");

    // A member refuses anybody's calls with these, before it has proposed anything.
    private static final List<String> UNSERVED =
            List.of(V3Error.NO_LEADER.text(), V3Error.NOT_FOR_LEARNER.text(), V3Error.NOT_CAPABLE.text());

    /// Makes a call, and logs its outcome, which also arrives if the client has gone.
    <A extends Message> CompletableFuture<Result<V3Reply<A>>> call(
            V3Method<?, A> method,
            Message request,
            RemoteClient client,
            Supplier<CompletableFuture<Result<V3Reply<A>>>> call) {
        if (!audit.isOn()) {
            return call.get();
        }
        String name = name(method);
        AuditEvent event = new AuditEvent("v3", name, isRead(name, request));
        // A call may wait for long, and must not hold its value meanwhile.
        Message kept = CallDescriptions.withoutValue(request);
        if (request instanceof LeaseRevokeRequest revoke) {
            audit.expectRevocation(event, revoke.getID());
        }
        return call.get().thenApply(outcome -> {
            try {
                finish(name, kept, outcome, event, client.sender());
            } catch (RuntimeException e) {
                // The client must still get its response.
                LOG.error("cannot describe a call of {} for the audit log", name, e);
                audit.record(event.ended(client.sender(), AuditResult.UNKNOWN, "the description is incomplete"));
            }
            return outcome;
        });
    }

    private <A extends Message> void finish(
            String name, Message request, Result<V3Reply<A>> outcome, AuditEvent event, Sender sender) {
        V3Error error = outcome instanceof Result.Failed<V3Reply<A>> failed ? failed.error() : null;
        if (error != null && request instanceof AuthenticateRequest) {
            event.withoutEffect();
        }
        if (isWanted(name, event, error)) {
            CallDescriptions.describe(
                    request,
                    outcome instanceof Result.Ok<V3Reply<A>> ok ? ok.value().outline() : null,
                    event);
            record(
                    event,
                    error == null && request instanceof AuthenticateRequest login ? sender.as(login.getName()) : sender,
                    error);
        }
    }

    /// Logs a read of the console, which has no request message.
    <A> Result<A> inspected(RemoteClient client, Result<A> outcome) {
        V3Error error = outcome instanceof Result.Failed<A> failed ? failed.error() : null;
        record(new AuditEvent("v3", "Console/Inspect", true), client.sender(), error);
        return outcome;
    }

    /// Null if nothing is audited.
    @Nullable
    OfStream open(V3Method<?, ?> method, RemoteClient client) {
        return audit.isOn() ? new OfStream(method, client) : null;
    }

    /// A stream gets a line at its first response or its failure. Each watch in it counts as a stream.
    final class OfStream {
        private final String name;
        private final boolean read;
        private final RemoteClient client;

        // Watches are created in order. If a client does not read, the oldest ones lose their keys.
        private final Queue<AuditEvent> pending = new ArrayDeque<>(1);
        private long forgotten;
        private boolean described;

        private OfStream(V3Method<?, ?> method, RemoteClient client) {
            this.name = name(method);
            this.read = isRead(name, method.request());
            this.client = client;
        }

        synchronized void received(Message request) {
            if (request instanceof WatchRequest watch ? watch.hasCreateRequest() : !described) {
                described = true;
                AuditEvent event = new AuditEvent("v3", name, read);
                CallDescriptions.describe(request, null, event);
                pending.add(event);
                if (pending.size() > PENDING_MAX) {
                    pending.remove();
                    forgotten++;
                }
            }
        }

        void sent(Message head) {
            if (!(head instanceof WatchResponse watch)) {
                settle(null);
            } else if (watch.getCreated()) {
                settle(
                        watch.getCanceled()
                                ? new V3Error(V3Error.Code.INVALID_ARGUMENT, watch.getCancelReason())
                                : null);
            }
        }

        synchronized void failed(V3Error error) {
            if (pending.isEmpty() && (!described || isDenial(error))) {
                pending.add(new AuditEvent("v3", name, read));
            }
            described = true;
            while (!pending.isEmpty()) {
                settle(error);
            }
        }

        private synchronized void settle(@Nullable V3Error error) {
            AuditEvent event = forgotten > 0 ? new AuditEvent("v3", name, read) : pending.poll();
            forgotten = Math.max(0, forgotten - 1);
            if (event != null && isWanted(name, event, error)) {
                // No stream changes anything.
                record(error == null ? event : event.withoutEffect(), client.sender(), error);
            }
        }
    }

    private boolean isWanted(String name, AuditEvent event, @Nullable V3Error error) {
        return !event.isRead() || (audit.logsReads() && !ROUTINE.contains(name)) || (error != null && isDenial(error));
    }

    // Only etcd's own texts are certain to repeat nothing of the request.
    private void record(AuditEvent event, Sender sender, @Nullable V3Error error) {
        if (error == null) {
            audit.record(event.ended(sender, AuditResult.OK, ""));
            return;
        }
        int own = error.text().indexOf("etcdserver: ");
        String reason = own >= 0 ? error.text().substring(own) : error.code().name();
        if (UNSERVED.stream().anyMatch(reason::startsWith)) {
            event.withoutEffect();
        }
        audit.record(event.ended(sender, result(error, event.isRead()), reason));
    }

    private static AuditResult result(V3Error error, boolean read) {
        if (isDenial(error)) {
            return AuditResult.DENIED;
        }
        return switch (error.code()) {
            case UNAVAILABLE, CANCELLED, INTERNAL, UNKNOWN -> read ? AuditResult.FAILED : AuditResult.UNKNOWN;
            default -> AuditResult.FAILED;
        };
    }

    private static boolean isDenial(V3Error error) {
        return error.code() == V3Error.Code.PERMISSION_DENIED
                || error.code() == V3Error.Code.UNAUTHENTICATED
                || DENIALS.stream().anyMatch(error.text()::endsWith);
    }

    private static boolean isRead(String name, Message request) {
        return switch (request) {
            case TxnRequest txn -> RequestCheck.isReadOnly(txn);
            case AlarmRequest alarm -> alarm.getAction() == AlarmRequest.AlarmAction.GET;
            default -> READS.contains(name) || ROUTINE.contains(name);
        };
    }

    // Without the package, such as `KV/Put`.
    private static String name(V3Method<?, ?> method) {
        return method.name().substring(method.name().lastIndexOf('.') + 1);
    }
}
