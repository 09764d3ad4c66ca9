package io.muster.member.membership;

import io.muster.common.cluster.Feature;
import io.muster.common.os.Reason;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.storage.PeerVersions;
import io.muster.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The versions that members announced before they went down, for those that the log has no record of. At cluster
/// version 1 it can have none, because the first release could not read it. So each member saves what its peers
/// announce, and one that wants to raise the version asks the others.
///
/// For the engine's thread, except [#receive].
public final class SeenVersions {
    private static final Logger LOG = LoggerFactory.getLogger(SeenVersions.class);

    // Long enough to restart a member with the previous release.
    private static final int ELECTIONS_FOR_A_RESTART = 10;

    private final Storage storage;
    private final RaftEngine engine;
    private final Outbox links;
    private final long electionNanos;
    private final Scheduler scheduler;
    private final long startedNanos;
    private final Map<Long, Integer> own;
    private final Map<Long, Long> seenNanos = new HashMap<>();
    private final Map<Long, Integer> reported = new HashMap<>();
    private final Set<Long> awaited = new HashSet<>();
    private long question;
    private long askedNanos;
    private boolean unsaved;

    public SeenVersions(Storage storage, RaftEngine engine, Outbox links, Duration election, Scheduler scheduler) {
        this.storage = storage;
        this.engine = engine;
        this.links = links;
        this.electionNanos = election.toNanos();
        this.scheduler = scheduler;
        this.startedNanos = scheduler.nanoTime();
        this.own = new TreeMap<>(storage.peerVersions().byId());
    }

    /// Handles a [FrameKind#SEEN_VERSIONS] or its response.
    public void receive(long from, byte kind, ByteBuffer frame) {
        long number = frame.getLong();
        if (kind == FrameKind.SEEN_VERSIONS) {
            engine.execute(() -> respond(from, number));
            return;
        }
        Map<Long, Integer> versions = new HashMap<>();
        while (frame.hasRemaining()) {
            versions.put(frame.getLong(), frame.getInt());
        }
        engine.execute(() -> {
            if (number == question && awaited.remove(from)) {
                versions.forEach((id, version) -> reported.merge(id, version, Math::min));
            }
        });
    }

    /// Call often.
    ///
    /// @param announced by member; 0 for one that is not connected
    void note(Map<Long, Integer> announced, int clusterVersion) {
        long self = storage.identity().memberId();
        boolean changed = false;
        for (Map.Entry<Long, Integer> member : announced.entrySet()) {
            if (member.getKey() != self && member.getValue() > 0) {
                seenNanos.put(member.getKey(), scheduler.nanoTime());
                changed |= !member.getValue().equals(own.put(member.getKey(), member.getValue()));
            }
        }
        if ((changed || unsaved) && clusterVersion < ClusterRecord.LATEST_VERSION) {
            own.keySet().retainAll(announced.keySet());
            engine.watchdog().excuse(this::save);
        }
    }

    /// Whether a member has been disconnected for so short a time that it may only be restarting.
    boolean mayBeRestarting(long member) {
        return scheduler.nanoTime() - seenNanos.getOrDefault(member, startedNanos)
                < ELECTIONS_FOR_A_RESTART * electionNanos;
    }

    /// Asks these members what they have seen, unless they were asked recently.
    ///
    /// @return whether they have responded, or have had an election timeout to do so
    boolean collectFrom(Set<Long> members) {
        long now = scheduler.nanoTime();
        if (question == 0 || now - askedNanos > 2 * electionNanos) {
            question++;
            askedNanos = now;
            reported.clear();
            awaited.clear();
            members.forEach(this::ask);
        }
        return awaited.isEmpty() || now - askedNanos > electionNanos;
    }

    /// What a member announced last; 0 if nobody has seen it. If the members disagree, the lowest version counts,
    /// because it may have been rolled back while some of them were down.
    int of(long member) {
        Integer here = own.get(member);
        Integer elsewhere = reported.get(member);
        if (here == null) {
            return elsewhere == null ? 0 : elsewhere;
        }
        return elsewhere == null ? here : Math.min(here, elsewhere);
    }

    private void ask(long member) {
        if (Feature.SEEN_VERSIONS.isIn(links.versionOf(member))
                && links.send(
                        member,
                        Outbox.newFrame(9)
                                .put(FrameKind.SEEN_VERSIONS)
                                .putLong(question)
                                .flip())) {
            awaited.add(member);
        }
    }

    private void respond(long to, long number) {
        ByteBuffer frame = Outbox.newFrame(9 + own.size() * (Long.BYTES + Integer.BYTES))
                .put(FrameKind.SEEN_VERSIONS_ARE)
                .putLong(number);
        own.forEach((id, version) -> frame.putLong(id).putInt(version));
        links.send(to, frame.flip());
    }

    // A full disk must not stop the member.
    private void save() {
        try {
            storage.savePeerVersions(new PeerVersions(own));
            unsaved = false;
        } catch (IOException e) {
            if (!unsaved) {
                LOG.warn("cannot save the versions of the peers in the data directory; retrying: {}", Reason.of(e));
            }
            unsaved = true;
        }
    }
}
