package io.muster.member.history;

import io.muster.common.os.Reason;
import io.muster.common.tls.Digests;
import io.muster.consensus.LogStart;
import io.muster.consensus.Operation;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Store;
import io.muster.member.peer.Greeting;
import io.muster.member.replica.StoredState;
import io.muster.storage.History;
import io.muster.storage.Snapshot;
import io.muster.storage.Storage;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The history of this member, and the ways in which it gets an ID.
///
/// A history that begins empty or from a snapshot is named by the random number of its first batch. So Raft itself
/// decides the ID, no write can precede it, and it needs no cluster version, which a member that is down would block.
/// A member that learns the ID from another one first only expects it, and holds it once its log has that batch.
/// An inherited history gets its ID from the cluster record.
///
/// For the engine's thread, except [#claim] and [#greeting].
public final class OwnHistory {
    private static final Logger LOG = LoggerFactory.getLogger(OwnHistory.class);

    private final long self;
    private final Storage storage;
    private final Store store;
    private final RaftEngine engine;
    // Only a repair keeps the ID with an empty log. Any other history could not have granted it.
    private final boolean repairing;
    private History history;
    private boolean unsaved;
    private boolean holds;
    private boolean ready;
    private boolean applied;
    private boolean receivesSnapshot;
    private List<Long> started = List.of();
    private volatile HistoryClaim claim;
    private volatile Greeting greeting;
    private volatile boolean arrivedLate;

    /// Call before the engine starts.
    ///
    /// @throws UnusableDataDir when the history cannot be read or saved
    public OwnHistory(Storage storage, Store store, RaftEngine engine) {
        this.self = storage.identity().memberId();
        this.storage = storage;
        this.store = store;
        this.engine = engine;
        this.history = recover(storage, engine.lastIndex());
        this.repairing = history.hasId() && engine.lastIndex() == 0;
        this.holds = history.hasId() && logHolds(history);
        this.claim = currentClaim();
        this.greeting = new Greeting(claim.encode());
    }

    private static History recover(Storage storage, long lastIndex) {
        try {
            History saved = storage.history().orElse(History.INHERITED);
            History found = saved;
            Snapshot snapshot = storage.recovered().snapshot().orElse(null);
            if (lastIndex == 0) {
                found = saved.hasId() && storage.isBeingRepaired() ? History.BLANK.joining(saved) : History.BLANK;
            } else if (lastIndex == saved.start()) {
                found = History.from(saved.origin(), saved.start());
            } else if (saved.equals(History.INHERITED)
                    && snapshot != null
                    && StoredState.isUnused(snapshot, lastIndex)) {
                found = History.from(digest(snapshot), lastIndex);
            }
            if (!found.equals(saved)) {
                storage.saveHistory(found);
            }
            return found;
        } catch (IOException e) {
            throw new UnusableDataDir("cannot record the history in the data directory: " + Reason.of(e), e);
        }
    }

    private static long digest(Snapshot snapshot) throws IOException {
        MessageDigest digest = Digests.sha256();
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(0, snapshot.meta().term()));
        try (InputStream state = snapshot.open()) {
            state.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        }
        return History.unreserved(ByteBuffer.wrap(digest.digest()).getLong());
    }

    HistoryClaim claim() {
        return claim;
    }

    /// The ID of the history that this member's log belongs to; 0 without one. May be called from any thread.
    public long heldId() {
        HistoryClaim current = claim;
        return current.holds() ? current.history().id() : 0;
    }

    /// Whether the history did not begin empty, or this member has found it running since its start. May be called
    /// from any thread.
    public boolean missedBootstrap() {
        return claim.history().origin() != History.EMPTY || arrivedLate;
    }

    Greeting greeting() {
        return greeting;
    }

    /// Call before a batch is applied.
    ///
    /// @throws UnusableDataDir when the batch is not of the expected history
    public void applying(Operation.Batch batch, long index) {
        if (holds) {
            return;
        }
        if (history.isInherited()) {
            if (!applied) {
                applied = true;
                announce();
            }
        } else if (!history.hasId()) {
            change(
                    store.members().present().isEmpty()
                            ? history.begunBy(batch.number(), index)
                            : history.joining(History.INHERITED));
        } else if (logHolds(history)) {
            announce();
        } else {
            throw new UnusableDataDir("this member belongs to another history than its cluster: entry " + index
                    + " of its log is not part of " + history.describe() + ". " + HistoryWatch.REMEDY);
        }
    }

    /// Follows the state and the log. Call often, once the engine has started.
    void refresh() {
        ready = true;
        // The store is also empty while a large snapshot is loaded.
        if (!store.members().present().isEmpty()) {
            List<Long> named = new ArrayList<>();
            for (MemberInfo member : store.members().present().values()) {
                if (!member.name().isEmpty()) {
                    named.add(member.id());
                }
            }
            started = named.equals(started) ? started : List.copyOf(named);
            // An earlier build has applied the first batch.
            inheritUnlessIdentified();
        }
        if (history.isInherited() && store.cluster().historyId() != 0) {
            change(history.joining(History.assigned(store.cluster().historyId())));
        }
        if (unsaved) {
            save();
        }
        announce();
    }

    /// Gives up the origin, because the log may come from an earlier build, which names no history.
    void inheritUnlessIdentified() {
        if (!history.hasId() && !history.isInherited()) {
            change(history.joining(History.INHERITED));
        }
    }

    /// Whether the log has the first batch of a history that this member does not know yet.
    boolean hasBegun(History other) {
        return !history.hasId() && other.index() > 0 && hasFirstBatch(other);
    }

    /// See [HistoryClaim#mayJoin]. A member that only expects its history has applied nothing either.
    boolean mayJoin(HistoryClaim other) {
        if (repairing) {
            return false;
        }
        History theirs = other.history();
        boolean onlyExpects = history.index() > 0 && !holds && !receivesSnapshot;
        boolean sameOrigin = theirs.origin() == history.origin() && theirs.index() > 0;
        return claim.mayJoin(other) || (onlyExpects && sameOrigin && other.holds() && theirs.id() != history.id());
    }

    /// See [HistoryClaim#conflictsWith].
    boolean conflictsWith(HistoryClaim other) {
        return claim.conflictsWith(other) || (repairing && other.holds() && !claim.sharesHistoryWith(other));
    }

    /// Takes over the history of another member.
    ///
    /// @param witnessed whether the two were already linked when that history got its ID
    void join(HistoryClaim other, boolean witnessed) {
        boolean hasRun = other.history().hasId() || other.published() || other.applied();
        boolean continues = history.isInherited() && !claim.unused() && logHolds(other.history());
        if (hasRun && !witnessed && !continues && !hasBegun(other.history())) {
            // This member may have had another disk in that history, with votes and acknowledged entries.
            engine.distrustLog();
            arrivedLate = true;
        }
        dropOtherFirstBatch(other.history());
        change(history.joining(other.history()));
    }

    // Raft would keep it if the other history had an entry with the same index and term.
    private void dropOtherFirstBatch(History other) {
        LogStart log = engine.logStart();
        if (!history.isInherited()
                && log.snapshotIndex() < other.index()
                && log.batchIndex() > 0
                && !hasFirstBatch(other)) {
            engine.dropUncommitted(log.batchIndex());
        }
    }

    /// Call before a part of a snapshot is handled. It may be installed much later, so the history must not change.
    void snapshotArrives() {
        receivesSnapshot = true;
        announce();
    }

    /// Call when every member knows the ID and no earlier build can join any more.
    void settle() {
        history = history.asSettled();
        save();
        announce();
    }

    private void change(History next) {
        history = next;
        holds = false;
        save();
        announce();
        if (next.hasId()) {
            LOG.info("this member belongs to {}", next.describe());
        }
    }

    // A full disk must not stop the member. If it restarts first, it finds the ID in its log or asks its peers.
    private void save() {
        engine.watchdog().excuse(() -> {
            try {
                storage.saveHistory(history);
                unsaved = false;
            } catch (IOException e) {
                if (!unsaved) {
                    LOG.warn("cannot save the history in the data directory; retrying: {}", Reason.of(e));
                }
                unsaved = true;
            }
        });
    }

    private void announce() {
        holds = holds || (history.hasId() && logHolds(history));
        HistoryClaim current = currentClaim();
        if (!current.equals(claim)) {
            greeting = new Greeting(current.encode());
            claim = current;
        }
    }

    private HistoryClaim currentClaim() {
        boolean unused = !receivesSnapshot && engine.lastIndex() == history.start();
        return new HistoryClaim(
                self,
                history,
                ready,
                unused,
                holds,
                ready ? applied : !unused,
                ready ? started.contains(self) : !unused,
                started);
    }

    // Snapshots come only from members that hold the history.
    private boolean logHolds(History expected) {
        return expected.index() == 0
                ? engine.lastIndex() > 0
                : engine.logStart().snapshotIndex() >= expected.index() || hasFirstBatch(expected);
    }

    private boolean hasFirstBatch(History expected) {
        LogStart log = engine.logStart();
        return log.batchIndex() == expected.index() && History.unreserved(log.batchNumber()) == expected.id();
    }
}
