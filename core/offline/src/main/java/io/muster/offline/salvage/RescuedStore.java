package io.muster.offline.salvage;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmMember;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.StoreRescue;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.ReadableRows;
import io.muster.mvcc.kv.KeyRescue.LostKey;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Accounts for what a store that was rescued from damaged files lacks, while later entries are applied to it. These
/// may restore a lost key, or have another outcome without it.
final class RescuedStore {
    private static final Identity ROOT = Identity.newBuilder().setRoot(true).build();

    private final StoreRescue.Rescued rescued;
    private final MvccStore store;
    private final ByteString placeholder;
    private final LossReport report;
    private final Set<String> doubtful = new LinkedHashSet<>();
    // Whether a command may have another outcome than it had at first.
    private boolean diverged;

    RescuedStore(StoreRescue.Rescued rescued, ByteString placeholder, LossReport report) {
        this.rescued = rescued;
        this.store = rescued.store();
        this.placeholder = placeholder;
        this.report = report;
        long keys = store.state().keys();
        this.diverged = keys != rescued.expectedKeys()
                || !rescued.unknownKeys().isEmpty()
                || rescued.lostLeases()
                || rescued.lostAuth();
        if (rescued.expectedKeys() >= 0 && keys != rescued.expectedKeys()) {
            report.doubtful("the v3 store had " + rescued.expectedKeys() + " keys, and " + keys + " were found");
        }
    }

    void applied(V3Command command, Result<Message> result) {
        List<Compare> compares = Stream.concat(
                        Stream.of(command.getTxn()),
                        LoggedWrites.operations(command.getTxn()).map(RequestOp::getRequestTxn))
                .flatMap(txn -> txn.getCompareList().stream())
                .toList();
        diverged |= compares.stream().anyMatch(this::readsLostValue);
        boolean isCertain = !diverged || (compares.isEmpty() && result instanceof Result.Ok);
        LoggedWrites.ofV3(command).forEach(isCertain ? doubtful::remove : doubtful::add);
    }

    /// Removes the placeholders and the history, and reports the losses.
    void finish() {
        for (Map.Entry<ByteString, LostKey> lost : rescued.lostKeys().entrySet()) {
            ByteString key = lost.getKey();
            KeyValue present = find(key);
            if (present != null && present.getValue().equals(placeholder)) {
                replacePlaceholder(key, lost.getValue());
            } else if (present == null && lost.getValue().valueBytes() < 0) {
                report.lost("v3 key " + LoggedWrites.quote(key) + ", unless it was deleted");
            }
        }
        for (ReadableRows.Gap gap : rescued.unknownKeys()) {
            byte[] before = gap.before();
            report.lost("further v3 keys, whose names are unreadable, after "
                    + LoggedWrites.quote(ByteString.copyFrom(gap.after()))
                    + (before == null ? "" : " and before " + LoggedWrites.quote(ByteString.copyFrom(before))));
        }
        if (rescued.lostLeases()) {
            report.lost("v3 leases without keys, whose IDs are unreadable");
            rescued.substitutes()
                    .forEach(id -> report.lost("the TTL of v3 lease " + Long.toHexString(id) + ", which is now "
                            + StoreRescue.SUBSTITUTE_TTL + " s"));
        }
        if (rescued.lostAuth()) {
            var auth = store.state().auth();
            report.lost(
                    "v3 users and roles, except the users " + auth.userNames() + " and the roles " + auth.roleNames());
            if (auth.enabled()) {
                report.doubtful("v3's root user may have an earlier password");
            }
        }
        doubtful.forEach(write -> report.doubtful(write + " may have had another outcome"));
        store.continueAt(store.state().revision() + 1);
    }

    private boolean readsLostValue(Compare compare) {
        if (compare.getTarget() != Compare.CompareTarget.VALUE) {
            return false;
        }
        ByteString next = rescued.lostKeys().ceilingKey(compare.getKey());
        return next != null
                && KeyRange.of(compare.getKey(), compare.getRangeEnd()).contains(next);
    }

    private void replacePlaceholder(ByteString key, LostKey lost) {
        // It would refuse the deletion, and the damage is gone.
        for (AlarmMember alarm : store.state().alarms()) {
            if (alarm.getAlarm() == AlarmType.CORRUPT) {
                var _ = succeeds(V3Command.newBuilder()
                        .setAlarm(AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                .setAlarm(AlarmType.CORRUPT)
                                .setMemberID(alarm.getMemberID())));
            }
        }
        String name = "v3 key " + LoggedWrites.quote(key);
        // The log may still have puts of this key, but does not tell which of them were refused.
        if (succeeds(V3Command.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))) {
            report.lost(name + " (revision " + lost.modRevision() + ", " + lost.valueBytes() + " bytes)");
        } else {
            throw new IllegalStateException("cannot delete the unreadable " + name);
        }
    }

    private boolean succeeds(V3Command.Builder command) {
        List<V3Command> commands = List.of(command.setIdentity(ROOT).build());
        return store.apply(store.appliedIndex(), Instant.EPOCH, commands)
                        .results()
                        .getFirst()
                instanceof Result.Ok;
    }

    private @Nullable KeyValue find(ByteString key) {
        try (MvccView view = store.view()) {
            return view.range(RangeRequest.newBuilder().setKey(key).build(), ROOT, ResponseMemory.UNLIMITED)
                                    instanceof Result.Ok<RangeResponse>(RangeResponse found)
                            && found.getKvsCount() > 0
                    ? found.getKvs(0)
                    : null;
        }
    }
}
