package io.muster.offline;

import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.StoredState;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.PeerProbe;
import io.muster.offline.etcd.Takeover;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.MemberIdentity;
import io.muster.storage.PendingAddresses;
import io.muster.storage.Retention;
import io.muster.storage.Scratch;
import io.muster.storage.StoppedDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns a stopped survivor into a cluster of one member. The data directory is locked from the first look at it.
public final class QuorumRecovery implements AutoCloseable {
    private final Path dataDir;
    private final @Nullable Path walDir;
    private final StoppedDir stopped;

    /// How far a member's copy reaches, including entries that it does not know to be committed.
    ///
    /// @param lastWrite the leader's time of the last entry
    /// @param v3Revision 0 without v3 data
    /// @param others all other members, with every peer URL that the directory knows
    public record Reach(
            MemberIdentity identity,
            StoredState.LogEnd log,
            Instant lastWrite,
            long v2Index,
            long v3Revision,
            List<MemberInfo> others) {
        /// The lines by which an operator compares survivors.
        public List<String> report() {
            List<String> lines = new ArrayList<>(List.of(
                    "member:      " + Long.toHexString(identity.memberId()) + " of cluster "
                            + Long.toHexString(identity.clusterId()),
                    "belongs to:  " + log.history().describe(),
                    "last entry:  term " + log.term() + ", index " + log.index() + ", at " + lastWrite,
                    "v2 index:    " + v2Index,
                    "v3 revision: " + (v3Revision == 0 ? "none" : v3Revision)));
            others.forEach(other -> lines.add("removes:     " + (other.hexId() + " " + other.name()).strip() + " at "
                    + String.join(",", other.peerUrls())));
            lines.add(
                    "may be lost: every write that the other members acknowledged after that entry, or after an earlier recovery's last entry");
            if (log.lacking()) {
                lines.add("Warning: this member was still catching up; another copy may have much more.");
            }
            return lines;
        }
    }

    /// Locks the directory.
    ///
    /// @param walDir null for a log below `dataDir`
    public QuorumRecovery(Path dataDir, @Nullable Path walDir) throws IOException {
        this.dataDir = dataDir;
        this.walDir = walDir;
        this.stopped = StoppedDir.ofMember(dataDir);
    }

    /// Replays the log on a temporary copy, which also shows that the data can be opened.
    public Reach inspect() throws IOException {
        Takeover.requireCurrent(new DataSettings(dataDir, walDir, Retention.DEFAULT, 0));
        DataDir.check(dataDir, walDir);
        MemberIdentity identity = stopped.identity();
        try (Scratch copy = stopped.copy(walDir)) {
            StoredState.LogEnd log = StoredState.end(copy.directory(), identity);
            if (log.index() == 0) {
                throw new UnusableDataDir("the member in " + dataDir
                        + " has never received data; recover from another survivor, or restore a snapshot");
            }
            List<Reach> reach = new ArrayList<>();
            StoredState.read(
                    copy.directory(),
                    identity,
                    (image, v3) -> reach.add(new Reach(
                            identity.raisedTo(image.cluster().version()),
                            log,
                            image.logTime(),
                            image.index(),
                            v3 == null ? 0 : v3.revision(),
                            others(identity, image))));
            return reach.getFirst();
        }
    }

    private List<MemberInfo> others(MemberIdentity identity, StoreImage image) {
        if (image.members().removed().contains(identity.memberId())) {
            throw new UnusableDataDir(
                    "the member in " + dataDir
                            + " was removed from its cluster; recover from another survivor, or copy its data with etcdctl backup");
        }
        Map<Long, MemberInfo> others = new LinkedHashMap<>();
        Stream.concat(
                        image.members().present().values().stream(),
                        PendingAddresses.read(dataDir).applyTo(identity).members().stream())
                .filter(member -> member.id() != identity.memberId())
                .forEach(member -> others.merge(
                        member.id(),
                        member,
                        (first, second) -> new MemberInfo(
                                first.id(),
                                first.name(),
                                Stream.concat(first.peerUrls().stream(), second.peerUrls().stream())
                                        .distinct()
                                        .toList(),
                                List.of(),
                                first.learner())));
        return List.copyOf(others.values());
    }

    /// Why the recovery could create a second cluster beside a working one; empty if nothing suggests that.
    ///
    /// @param assumeLost peer URLs that count as lost although something accepts connections there
    public static Optional<String> objection(Reach reach, TlsFiles tls, List<String> assumeLost)
            throws InterruptedException, UnusableTls {
        long self = reach.identity().memberId();
        List<PeerProbe> probes;
        try (WebClient http = BootstrapHttp.toPeers(ClientTls.of(tls))) {
            probes = PeerProbe.all(http, reach.others());
        }
        List<PeerProbe.Responding> running = PeerProbe.responding(probes).stream()
                .filter(found -> found.cluster().clusterId() == reach.identity().clusterId()
                        && found.cluster().hasStarted())
                .toList();
        for (PeerProbe.Responding found : running) {
            if (found.cluster().member(self).isEmpty()) {
                return Optional.of(
                        "the cluster already runs without this member, at " + found.url()
                                + ". Move this data directory away and start with --join; to use this copy instead, stop that cluster first");
            }
            if (found.cluster().leaderId() != 0 && found.cluster().leaderId() != self) {
                return Optional.of("the cluster has a leader, according to " + found.url()
                        + ". Start this member instead; to discard the other members' data, stop them first");
            }
        }
        if (!running.isEmpty()) {
            return Optional.of(
                    "other members still run at "
                            + running.stream().map(PeerProbe::url).toList()
                            + ". If they form a quorum with this member, start it instead. Otherwise stop them, and compare their copies with this one");
        }
        return probes.stream()
                .filter(probe -> probe instanceof PeerProbe.Unverified && !assumeLost.contains(probe.url()))
                .findFirst()
                .map(probe -> "cannot tell whether a member runs at " + probe.describe()
                        + ". Stop it, or pass this member's --peer-cert-file, --peer-key-file and --peer-trusted-ca-file. If it is not a member, pass --assume-lost "
                        + probe.url());
    }

    /// Keeps a copy of the unchanged directory, and returns its path.
    public Path backUp(Instant now) throws IOException {
        return stopped.backUp(walDir, now);
    }

    /// Removes the other members and begins a new history. Repeating it is harmless.
    public void force(Reach reach, Instant now) throws IOException {
        // Opening the log takes the lock again, and fails if the member has started meanwhile.
        stopped.close();
        StoredState.force(dataDir, walDir, reach.identity(), new SecureRandom().nextLong(), now);
    }

    @Override
    public void close() throws IOException {
        stopped.close();
    }
}
