package io.muster.keyspace.server;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.Reason;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.RotationFile;
import io.muster.common.tls.UnusableTls;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.server.config.SecretConfig;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.proxy.MemberPoller.PolledMember;
import io.muster.keyspace.server.proxy.PollThread;
import io.muster.member.Member;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.RotationProtocol;
import io.muster.member.cluster.RotationProtocol.RotationQuery;
import io.muster.member.cluster.RotationProtocol.RotationReport;
import io.muster.member.cluster.RotationProtocol.RotationStep;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches the new secret for a member that starts with only the old one during a rotation. Once is enough, because
/// `etcdctl secret rotate` sends all later steps to every listed member.
final class RotationCatchUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RotationCatchUp.class);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final long MAX_RETRY_SECONDS = 60;

    private final Member member;
    private final RotationFile file;
    private final JobStatus status;
    private final PollThread thread;

    private record Target(long id, String url) {}

    RotationCatchUp(ServerConfig config, SecretConfig secret, Member member) {
        this.member = member;
        this.file = new RotationFile(secret.settings().file());
        this.status = member.conditions().add(BackgroundJob.ROTATION);
        this.thread = new PollThread("rotation-catch-up", status.guard(() -> run(config, secret)));
    }

    @Override
    public void close() {
        thread.close();
    }

    private void run(ServerConfig config, SecretConfig secret) {
        try {
            while (!member.hasCaughtUp()) {
                Thread.sleep(PAUSE);
            }
            ClientTls holder =
                    ClientTls.of(secret.holder(), config.tls().clients().rules(), null);
            for (long seconds = 1; !askOthers(holder); seconds = Math.min(2 * seconds, MAX_RETRY_SECONDS)) {
                Thread.sleep(Duration.ofSeconds(seconds));
            }
            status.succeeded();
        } catch (UnusableTls e) {
            status.failed(
                    "cannot check for a rotation of the cluster secret: " + e.line(),
                    "correct that, and restart the member");
            LOG.warn("cannot check for a rotation of the cluster secret: {}", e.line());
        } catch (InterruptedException _) {
            LOG.debug("stopped checking for a rotation");
        }
    }

    // Asks all, because another member may have just joined too. Returns false if it must be repeated.
    private boolean askOthers(ClientTls holder) throws InterruptedException {
        List<Target> targets = targets();
        if (targets.isEmpty() || file.state().fingerprints().size() > 1) {
            return true;
        }
        Set<Long> reported = new HashSet<>();
        try (WebClient http = BootstrapHttp.toPeers(holder)) {
            for (Target target : targets) {
                if (reported.contains(target.id())) {
                    continue;
                }
                String url = target.url();
                var other = new PolledMember(http, url);
                try {
                    Rotation theirs = other.ask(
                                    RotationProtocol.REPORT, new RotationQuery(target.id()), RotationReport.class)
                            .state();
                    if (theirs.underWay() && file.state().allows(theirs.at(Rotation.Stage.ADDED))) {
                        return fetch(theirs.at(Rotation.Stage.ADDED), other);
                    }
                    reported.add(target.id());
                } catch (IOException | RuntimeException e) {
                    LOG.debug("cannot ask {} about a rotation: {}", url, Reason.of(e));
                }
            }
        }
        if (reported.isEmpty()) {
            status.failed(
                    "cannot ask the other members whether the cluster secret is being rotated",
                    "check that this member reaches their client URLs "
                            + targets.stream().map(Target::url).distinct().toList());
        }
        return !reported.isEmpty();
    }

    // A load balancer may lead to any member, including this one, so its URL comes last and may be repeated.
    private List<Target> targets() {
        var urls = new ClientUrls(member.members());
        return urls.members().stream()
                .filter(other -> other.id() != member.id())
                .flatMap(other -> urls.ownFirst(other).stream()
                        .filter(url -> url.startsWith("https://"))
                        .flatMap(url ->
                                Collections.nCopies(urls.attempts(other, url), new Target(other.id(), url)).stream()))
                .sorted(Comparator.comparing(target -> urls.isShared(target.url())))
                .toList();
    }

    private boolean fetch(Rotation first, PolledMember source) throws InterruptedException {
        try {
            file.advance(
                    first,
                    source.ask(RotationProtocol.PULL, first, RotationStep.class).added());
            LOG.info("fetched the new cluster secret {} from {}", first.to(), source.endpoint());
            return true;
        } catch (IOException e) {
            status.failed(
                    "cannot add the new cluster secret " + first.to() + ": " + ClusterSecret.redact(Reason.of(e)),
                    "make --cluster-secret-file writable, or run etcdctl secret rotate again");
            LOG.warn(
                    "cannot add the new cluster secret {}: {}; if this persists, run etcdctl secret rotate again",
                    first.to(),
                    ClusterSecret.redact(Reason.of(e)));
            return false;
        }
    }
}
