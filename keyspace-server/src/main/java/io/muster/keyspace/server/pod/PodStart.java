package io.muster.keyspace.server.pod;

import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.host.process.StopSignal;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.PodSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.join.PeerJoin;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.Membership;
import io.muster.storage.Directories;
import io.muster.storage.DirectoryChecksums;
import io.muster.storage.MemberIdentity;
import io.muster.storage.RemovalMark;
import io.muster.storage.StoppedDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The start of a pod. Without a member's data, it joins the other pods, or becomes the first member.
public final class PodStart {
    private static final Logger LOG = LoggerFactory.getLogger(PodStart.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServerConfig config;
    private final PodSettings pod;
    private String reason = "";

    public PodStart(ServerConfig config) {
        this.config = config;
        this.pod = config.pod().orElseThrow();
    }

    /// Moves the data of a removed member to `removed`, in place of an earlier one's, which would fill the volume.
    public void setAsideIfRemoved() throws StartFailure {
        if (!RemovalMark.isSet(config.dataDir())) {
            return;
        }
        try {
            for (Path retired :
                    StoppedDir.retire(config.dataDir(), config.data().walDir(), Instant.now())) {
                Path kept = retired.resolveSibling("removed");
                Directories.delete(kept);
                Files.move(retired, kept);
                LOG.warn("this pod's member was removed from the cluster; its data is now in {}", kept);
            }
        } catch (IOException | UnusableDataDir e) {
            throw new StartFailure("cannot set the removed member's data aside: " + Reason.of(e), e);
        }
    }

    /// Waits while this data would put a second cluster behind the service. Only a restored member needs the API.
    public void awaitAdmission(MemberIdentity identity) throws StartFailure, InterruptedException {
        boolean restored = DirectoryChecksums.isUnused(config.dataDir());
        try (KubernetesApi api = new KubernetesApi(pod)) {
            BootstrapRecord record = new BootstrapRecord(api, pod, config.dataDir());
            while (true) {
                try {
                    Optional<String> obstacle = restored ? record.adopt(identity) : record.admit(identity.clusterId());
                    if (obstacle.isEmpty()) {
                        return;
                    }
                    report(obstacle.get());
                } catch (IOException e) {
                    if (!restored && reason.isEmpty()) {
                        return;
                    }
                    report(e);
                }
                if (StopSignal.isSignaled()) {
                    throw new InterruptedException();
                }
                Thread.sleep(PAUSE);
            }
        } catch (IOException e) {
            throw new StartFailure(Reason.of(e), e);
        }
    }

    /// Waits until the pod can join or bootstrap.
    public StartRole.Member find(ClientTls tls) throws StartFailure, InterruptedException {
        try (KubernetesApi api = new KubernetesApi(pod);
                PeerJoin join = new PeerJoin(config, tls)) {
            while (true) {
                try {
                    Optional<StartRole.Member> role = attempt(api, join);
                    if (role.isPresent()) {
                        return role.get();
                    }
                } catch (IOException e) {
                    report(e);
                }
                Thread.sleep(PAUSE);
            }
        } catch (IOException e) {
            throw new StartFailure(Reason.of(e), e);
        }
    }

    private Optional<StartRole.Member> attempt(KubernetesApi api, PeerJoin join)
            throws IOException, StartFailure, InterruptedException {
        int replicas = api.replicas();
        if (pod.ordinal() >= replicas) {
            report("the StatefulSet " + pod.set() + " has " + replicas + " replicas, which excludes this pod");
            return Optional.empty();
        }
        // The first pod beyond the replicas stays until its member is removed, and may be the only one with data.
        List<String> endpoints = join.endpoints(
                IntStream.rangeClosed(0, replicas).mapToObj(pod::peerUrlOf).toList());
        if (!endpoints.isEmpty()) {
            return join.poll(endpoints);
        }
        return switch (new BootstrapRecord(api, pod, config.dataDir()).next(replicas)) {
            case BootstrapRecord.Step.Bootstrap(InitialCluster cluster) -> {
                LOG.info("no pod has data, so this one starts a new cluster");
                MemberInfo self = cluster.members().getFirst();
                yield Optional.of(new StartRole.Member(Membership.ofFounder(config.member(self.id()), cluster)));
            }
            case BootstrapRecord.Step.Wait(String why) -> {
                report(why);
                yield Optional.empty();
            }
        };
    }

    private void report(IOException failure) {
        report("cannot use the Kubernetes API at " + pod.api() + ", or the volume: " + Reason.of(failure));
    }

    private void report(String why) {
        if (!why.equals(reason)) {
            reason = why;
            LOG.warn("waiting to join: {}", why);
        }
    }
}
