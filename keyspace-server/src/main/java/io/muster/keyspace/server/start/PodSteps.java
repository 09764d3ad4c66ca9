package io.muster.keyspace.server.start;

import io.muster.keyspace.server.config.PodSettings;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The start of a pod. Without a member's data, it joins the other pods, or becomes the first member.
final class PodSteps {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private PodSteps() {}

    static StartStep next(StartInput in, PodSettings pod) {
        PodReply size = in.need(new StartQuery.CountReplicas());
        if (!(size instanceof PodReply.Replicas(int replicas))) {
            return waitFor(size);
        }
        if (pod.ordinal() >= replicas) {
            return waitFor("the StatefulSet " + pod.set() + " has " + replicas + " replicas, which excludes this pod");
        }
        // The first pod beyond the replicas stays until its member is removed, and may be the only one with data.
        List<String> endpoints = Sighting.at(
                        in, IntStream.rangeClosed(0, replicas).mapToObj(pod::peerUrlOf), Set.of())
                .endpoints(in.settings());
        if (!endpoints.isEmpty()) {
            return AdmissionSteps.attempt(
                    in,
                    endpoints,
                    AdmissionSteps.applicant(in.settings(), 0, 0),
                    true,
                    reason -> AdmissionSteps.awaitPlace(in, reason));
        }
        PodReply claim = in.need(new StartEffect.ClaimBootstrap(replicas));
        if (!(claim instanceof PodReply.Claimed(InitialCluster cluster))) {
            return waitFor(claim);
        }
        in.report(StartStep.Level.INFO, "no pod has data, so this one starts a new cluster");
        return new StartStep.Bootstrap(Membership.ofFounder(
                in.settings().member(cluster.members().getFirst().id()), cluster));
    }

    /// Waits while this data would put a second cluster behind the service. A member needs the API only if
    /// it is restored, or has been denied before.
    static void requireAdmission(StartInput in, LocalData.StoredMember member) {
        PodReply reply = in.need(new StartEffect.AdmitVolume(member.identity(), member.restored()));
        boolean needsApi = member.restored() || in.seen().waits(WaitCause.Kind.KUBERNETES) > 0;
        if (reply instanceof PodReply.Denied || (reply instanceof PodReply.Unavailable && needsApi)) {
            throw new StartInput.Decided(waitFor(reply));
        }
    }

    private static StartStep waitFor(PodReply failure) {
        return waitFor(
                failure instanceof PodReply.Denied(String reason) ? reason : ((PodReply.Unavailable) failure).reason());
    }

    private static StartStep waitFor(String reason) {
        return new StartStep.Wait(WaitCause.Kind.KUBERNETES.cause(), "waiting to join: " + reason, PAUSE);
    }
}
