package io.muster.keyspace.server.start.source;

import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.start.step.Sighting;
import io.muster.keyspace.server.start.step.StartEffect;
import io.muster.keyspace.server.start.step.StartInput;
import io.muster.keyspace.server.start.step.StartSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Selects the source of addresses.
public final class Sources {
    private Sources() {}

    public static Finding find(StartInput in) {
        StartSettings settings = in.settings();
        Optional<Finding> former = formerCluster(in);
        if (former.isPresent()) {
            return former.get();
        }
        if (in.seen().isProxy()) {
            return SpareSource.find(in);
        }
        return switch (settings.join()) {
            case StartSettings.Joining.Pod pod -> PodSource.find(in, pod.pod());
            case StartSettings.Joining.Urls urls ->
                new Finding.Running(Sighting.NONE, urls.endpoints(), settings.applicant(0, 0), true, List.of(), false);
            case StartSettings.Joining.Auto _, StartSettings.Joining.None _ ->
                settings.hasToken() ? TokenSource.find(in) : ListSource.find(in);
        };
    }

    /// The peer URLs for a proxy that has saved none. A token's are known once it is full, or has a publication.
    public static Reading<List<String>> peerUrls(StartInput in) {
        if (in.settings().source() instanceof ClusterSource.V04Peers peers) {
            return new Reading.Value<>(V04Source.peerUrls(peers));
        }
        Reading<Stream<String>> urls = in.settings().hasToken()
                ? TokenSource.awaitCluster(in).map(KnownCluster::peerUrls)
                : ListSource.initial(in).map(initial -> StartInput.peerUrls(initial.members()));
        return urls.map(found -> found.sorted().distinct().toList());
    }

    // A server that has set its data aside knows its cluster. It takes only a vacant place, even if a list names it.
    private static Optional<Finding> formerCluster(StartInput in) {
        StartSettings settings = in.settings();
        return in.seen().earlier(StartEffect.KeepDataAside.class).flatMap(former -> {
            Set<Long> expected = Set.of(former.clusterId());
            Sighting seen = Sighting.at(
                    in, Stream.concat(SpareSource.lastSeen(in, expected), former.peerUrls().stream()), expected);
            if (seen.responses().isEmpty()) {
                return in.seen().isProxy() ? Optional.empty() : Optional.of(new Finding.Silent(seen));
            }
            return Optional.of(new Finding.Running(
                    seen, seen.endpoints(settings), settings.applicant(0, 0), false, former.peerUrls(), false));
        });
    }
}
