package io.muster.keyspace.server.start.source;

import io.muster.keyspace.server.start.agreement.AgreementSteps;
import io.muster.keyspace.server.start.restore.AutomaticRestore;
import io.muster.keyspace.server.start.step.Sighting;
import io.muster.keyspace.server.start.step.StartInput;
import io.muster.keyspace.server.start.step.StartQuery;
import io.muster.keyspace.server.start.step.StartSettings;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.server.v04.MachineJoin;
import io.muster.member.cluster.Membership;
import io.muster.member.membership.VersionGuard;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The source of a server that already serves as a proxy: the members that it knows, otherwise its configured source.
/// It never registers.
final class SpareSource {
    private SpareSource() {}

    static Finding find(StartInput in) {
        StartSettings settings = in.settings();
        Optional<MachineJoin.Result.Standby> v04 = in.seen().earlier(MachineJoin.Result.Standby.class);
        if (v04.isPresent()) {
            // The members may have changed since.
            List<String> saved = in.data().proxiedUrls();
            return new Finding.V04Peers(saved.isEmpty() ? v04.get().peerUrls() : saved, Optional.empty());
        }
        // The discovery service is asked only while no member is known to respond.
        Sighting seen = lookAtKnownMembers(in);
        if (!seen.responses().isEmpty()) {
            AutomaticRestore.standDown(in);
            return among(in, seen);
        }
        return TokenSource.lost(in)
                .orElseGet(() -> (settings.hasToken() ? TokenSource.awaitCluster(in) : ListSource.known(in))
                        .then(known -> atSource(in, known)));
    }

    private static Finding atSource(StartInput in, KnownCluster known) {
        StartSettings settings = in.settings();
        Optional<Finding> takeover = settings.hasToken() && settings.secret().isPresent() && known.publishedId() == 0
                ? AgreedList.find(in, known, known.registered(in), Optional.empty())
                : Optional.empty();
        Set<Long> ids = known.clusterIds();
        return takeover.orElseGet(() -> among(in, known.sight(in, Stream.concat(lastSeen(in, ids), known.peerUrls()))));
    }

    private static Finding among(StartInput in, Sighting seen) {
        StartSettings settings = in.settings();
        Optional<Membership> chosen = AgreementSteps.lateStart(in, seen.responses(), Optional.empty());
        if (chosen.isPresent()) {
            return new Finding.Forming(chosen.get());
        }
        if (seen.responses().isEmpty()) {
            return new Finding.Silent(seen);
        }
        if (!settings.joinsAutomatically()) {
            return new Finding.Full(List.of(), false);
        }
        // The leader must not count on a spare that would turn down a place.
        return seen.responses().stream()
                .flatMap(found -> VersionGuard.objection(found.version(), settings.maxClusterVersion()).stream())
                .findFirst()
                .<Finding>map(objection -> new Finding.Refused(StartStep.Refuse.ofJoin(objection)))
                .orElseGet(() -> Finding.Running.at(settings, seen, false));
    }

    private static Sighting lookAtKnownMembers(StartInput in) {
        long clusterId = in.data().proxiedCluster();
        if (clusterId == 0) {
            return Sighting.NONE;
        }
        Set<Long> expected = Set.of(clusterId);
        return Sighting.at(in, Stream.concat(lastSeen(in, expected), in.data().proxiedUrls().stream()), expected);
    }

    /// The peer URLs of the members that the previous round has found listed.
    static Stream<String> lastSeen(StartInput in, Set<Long> clusterIds) {
        return in.seen().earlier(StartQuery.Probes.class).stream()
                .flatMap(probes -> Sighting.running(probes.results(), clusterIds).stream())
                .flatMap(cluster -> StartInput.peerUrls(cluster.members()));
    }
}
