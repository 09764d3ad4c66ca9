package io.muster.keyspace.server.simulation;

import io.muster.api.v3.call.V3Context;
import io.muster.grpc.v3.RangeResponse;
import io.muster.keyspace.wire.V3Header;
import io.muster.member.EntryProbe;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.check.EventLog;
import io.muster.mvcc.check.RandomRequests;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The v3 store that follows from a committed log, without crashes or snapshots. The clients' checks verify its events.
final class CommittedV3 {
    private final NavigableMap<Long, MvccState> states = new TreeMap<>();
    private final Set<Long> clientChanges = new HashSet<>();
    private final MvccStore store;
    private EventLog events;

    CommittedV3(Origin origin) {
        MemoryBackend backend = new MemoryBackend();
        states.put(0L, new MvccStore(backend).state());
        byte[] state = origin.bytes();
        V3Header.decode(state).map(V3Header::copy).ifPresent(copy -> load(state, (int) copy.dumpOffset(), backend));
        store = new MvccStore(backend);
        states.put(origin.index(), store.state());
        events = beginLog();
    }

    private static void load(byte[] state, int offset, Backend backend) {
        try {
            BackendDump.load(new ByteArrayInputStream(state, offset, state.length), backend);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private EventLog beginLog() {
        try (MvccView view = store.view()) {
            var all = (Result.Ok<RangeResponse>)
                    view.range(RandomRequests.readAll(), V3Context.MEMBER, ResponseMemory.UNLIMITED);
            return new EventLog(view.state().revision(), all.value().getKvsList());
        }
    }

    void apply(EntryProbe.V3Part entry) {
        if (entry.leastRevision() > events.last()) {
            store.continueAt(entry.leastRevision());
            events = new EventLog(entry.leastRevision(), events.allKeysAt(events.last()));
        }
        long before = events.last();
        store.apply(entry.index(), entry.time(), entry.commands())
                .revisions()
                .forEach(revision -> events.add(revision.events()));
        states.put(entry.index(), store.state());
        if (events.last() > before
                && entry.commands().stream()
                        .anyMatch(each -> each.hasPut() || each.hasDeleteRange() || each.hasTxn())) {
            clientChanges.add(entry.index());
        }
    }

    /// Whether an entry has a client's request for keys, and has caused a revision.
    boolean changesKeysForClient(long index) {
        return clientChanges.contains(index);
    }

    MvccState stateAt(long index) {
        return Objects.requireNonNull(states.floorEntry(index)).getValue();
    }

    /// The events since the last jump of the revision.
    EventLog events() {
        return events;
    }

    /// Compares a member's state with the one after the same entry.
    void mustHaveHad(long member, MvccState state) {
        MvccState expected = stateAt(state.appliedIndex());
        if (!numbers(state).equals(numbers(expected))) {
            throw new Violation("the v3 store of member " + member + " has " + numbers(state) + " after entry "
                    + state.appliedIndex() + " instead of " + numbers(expected));
        }
    }

    /// Whether a store has the keys and leases after the last entry.
    boolean isEqualTo(MvccView other) {
        try (MvccView own = store.view()) {
            return own.hash() == other.hash();
        }
    }

    private static String numbers(MvccState state) {
        return "revision " + state.revision() + ", compaction at " + state.compactRevision() + " and digest "
                + state.digest();
    }
}
