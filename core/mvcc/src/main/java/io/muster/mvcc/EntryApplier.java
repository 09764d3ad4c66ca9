package io.muster.mvcc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmMember;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmResponse;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.LeaseEnds;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import io.muster.mvcc.kv.KeyWriter;
import io.muster.mvcc.kv.Lineage;
import io.muster.mvcc.kv.Quota;
import io.muster.mvcc.kv.Totals;
import io.muster.mvcc.kv.Transaction;
import io.muster.mvcc.lease.Leases;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Applies the commands of one log entry. The store's own state stays as it is until [#commit] has returned.
final class EntryApplier {
    private static final int MAX_EVENT_BYTES = 8 << 20;
    private static final V3Error UNKNOWN_COMMAND =
            new V3Error(V3Error.Code.UNIMPLEMENTED, "etcdserver: unknown command");

    private final EntryChanges changes;
    private final Instant time;
    private final EntryRules rules;
    private final LeaseEnds ends;
    private final EntryResponses responses;
    private final Set<Integer> incomplete = new LinkedHashSet<>(0);
    private int commands;
    private final List<Revision> revisions = new ArrayList<>();
    private final boolean withPrevKv;
    private long freeEventBytes;
    private long puts;
    private Totals totals;
    private long leaseBytes;
    private Alarms alarms;
    private AuthState auth;

    EntryApplier(
            StoredState state,
            EntryChanges changes,
            Instant time,
            EntryRules rules,
            EventDetail events,
            LeaseEnds ends) {
        this.ends = ends;
        this.changes = changes;
        this.time = time;
        this.rules = rules;
        this.responses = new EntryResponses(rules);
        this.freeEventBytes = events == EventDetail.NONE ? 0 : MAX_EVENT_BYTES;
        this.withPrevKv = events == EventDetail.PREVIOUS;
        this.totals = state.totals();
        this.leaseBytes = state.leaseBytes();
        this.alarms = rules.dropsUntypedAlarms() ? state.alarms().typed() : state.alarms();
        this.auth = state.auth();
        // etcd's entries have no timestamp.
        if (totals.lineage() == Lineage.INHERITING && time.isAfter(Instant.EPOCH)) {
            settle();
        }
    }

    Result<Message> apply(V3Command command) {
        int position = commands++;
        boolean isOfEtcd = command.getEtcdVersion() > 0;
        if (isOfEtcd) {
            totals = totals.inheriting();
        }
        V3Error error = admit(command);
        if (error != null) {
            return error.result();
        }
        var writer = new KeyWriter(changes.tables(), totals, changes::spill, freeEventBytes, withPrevKv);
        Result<Message> result =
                run(isOfEtcd ? ResponseTrimmer.trim(command) : command, writer).map(response -> response);
        boolean succeeded = result instanceof Result.Ok;
        responses.endCommand(succeeded);
        if (!succeeded) {
            changes.discard();
            return result;
        }
        leaseBytes += changes.keep();
        totals = writer.keys().totals();
        freeEventBytes -= writer.eventBytes();
        puts += writer.puts();
        // Below cluster version 4 nothing is omitted, but a large response must be sent in parts too.
        if (writer.hasOmitted()
                || (result instanceof Result.Ok<Message>(Message response) && responses.isLarge(response))) {
            incomplete.add(position);
        }
        if (!writer.events().isEmpty()) {
            revisions.add(new Revision(totals.revision(), writer.events(), withPrevKv));
        }
        return result;
    }

    List<Revision> revisions() {
        return revisions;
    }

    Set<Integer> incomplete() {
        return incomplete;
    }

    long puts() {
        return puts;
    }

    StoredState commit(long raftIndex) {
        var state = new StoredState(raftIndex, totals, leaseBytes, alarms, auth);
        changes.commit(state.row());
        return state;
    }

    // Replaces everything that depends on the entry at which this member imported etcd's store.
    private void settle() {
        totals = totals.settled(changes.tables());
        Leases.restart(changes.tables(), time, changes::spill);
        auth = auth.restartedAt(time.getEpochSecond(), changes.tables());
        alarms = new Alarms(alarms.active().stream()
                .sorted(Comparator.comparingLong(AlarmMember::getMemberID).thenComparingInt(AlarmMember::getAlarmValue))
                .toList());
        leaseBytes += changes.keep();
    }

    private @Nullable V3Error admit(V3Command command) {
        // The member that admitted the command may have been cut off when v2 auth was enabled, or v3 auth disabled.
        // etcd has no such rule, and may have acknowledged the requests in its log.
        if (rules.v2Auth() && !auth.enabled() && !command.getIdentity().getRoot() && command.getEtcdVersion() == 0) {
            return V3Error.USER_EMPTY;
        }
        V3Error denied = rules.grantsFromEmptyStartKey(command)
                ? auth.checkWithEmptyStartKeys(command, changes.tables())
                : auth.check(command, changes.tables());
        if (denied != null) {
            return denied;
        }
        if (alarms.has(AlarmType.CORRUPT) && needsSoundStore(command)) {
            return V3Error.CORRUPT;
        }
        long cost = Quota.cost(command);
        if (cost == 0) {
            return null;
        }
        if (command.getQuotaBytes() > 0 && totals.logicalBytes() + leaseBytes + cost > command.getQuotaBytes()) {
            alarms = alarms.with(alarm(command.getMemberId(), AlarmType.NOSPACE));
        }
        return alarms.has(AlarmType.NOSPACE) ? V3Error.NO_SPACE : null;
    }

    private boolean needsSoundStore(V3Command command) {
        return switch (command.getKindCase()) {
            case PUT, DELETE_RANGE, TXN, COMPACT -> true;
            case LEASE -> needsSoundStore(command.getLease());
            default -> false;
        };
    }

    private boolean needsSoundStore(LeaseCommand lease) {
        boolean expires = lease.hasTimeLeft() && lease.getTimeLeft().getRemainingTtl() <= 0;
        return lease.hasGrant() || lease.hasRevoke() || (expires && rules.corruptionStopsExpiry());
    }

    private Result<? extends Message> run(V3Command command, KeyWriter writer) {
        return switch (command.getKindCase()) {
            case PUT -> writer.put(command.getPut(), responses);
            case DELETE_RANGE -> writer.deleteRange(command.getDeleteRange(), responses);
            case TXN -> Transaction.write(writer, command.getTxn(), responses);
            case COMPACT -> writer.compact(command.getCompact().getRevision());
            case ALARM -> withHeader(alarm(command.getAlarm()), writer);
            case LEASE -> withHeader(lease(command, writer), writer);
            case AUTH -> {
                AuthState.Change change = auth.apply(command, changes.tables());
                if (change.result() instanceof Result.Ok) {
                    auth = change.state();
                }
                yield withHeader(change.result(), writer);
            }
            case KIND_NOT_SET -> UNKNOWN_COMMAND.result();
        };
    }

    private Result<Message> lease(V3Command command, KeyWriter writer) {
        Result<Message> result = Leases.apply(command.getLease(), time, changes.tables(), keys -> {
            writer.delete(keys);
            ends.deleted(keys);
        });
        if (result instanceof Result.Ok<Message>(LeaseRevokeResponse _)) {
            ends.ended(command, writer.keys().header().getRevision());
        }
        return result;
    }

    private Result<Message> alarm(AlarmRequest request) {
        if (request.getAlarm() == AlarmType.UNRECOGNIZED) {
            return invalidAlarm("type " + request.getAlarmValue() + "; use NONE, NOSPACE or CORRUPT");
        }
        AlarmMember alarm = alarm(request.getMemberID(), request.getAlarm());
        AlarmResponse.Builder response = AlarmResponse.newBuilder();
        switch (request.getAction()) {
            case GET -> response.addAllAlarms(alarms.of(request.getAlarm()));
            case ACTIVATE -> {
                if (alarm.getAlarm() != AlarmType.NONE || !rules.dropsUntypedAlarms()) {
                    alarms = alarms.with(alarm);
                    response.addAlarms(alarm);
                }
            }
            case DEACTIVATE -> {
                if (alarms.active().contains(alarm)) {
                    alarms = alarms.without(alarm);
                    response.addAlarms(alarm);
                }
            }
            case UNRECOGNIZED -> {
                return invalidAlarm("action " + request.getActionValue() + "; use GET, ACTIVATE or DEACTIVATE");
            }
        }
        return Result.of(response.build());
    }

    private static AlarmMember alarm(long memberId, AlarmType type) {
        return AlarmMember.newBuilder().setMemberID(memberId).setAlarm(type).build();
    }

    private static Result<Message> invalidAlarm(String what) {
        return new V3Error(V3Error.Code.INVALID_ARGUMENT, "etcdserver: invalid alarm " + what).result();
    }

    private static Result<Message> withHeader(Result<Message> result, KeyWriter writer) {
        return result.map(response -> {
            FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
            return header == null
                    ? response
                    : response.toBuilder()
                            .setField(header, writer.keys().header())
                            .build();
        });
    }
}
