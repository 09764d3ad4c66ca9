package io.muster.api.v2;

import io.muster.api.clients.ClientSurvey;
import io.muster.api.v2.MessageRoutes.Denial;
import io.muster.common.admission.Audience;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.Reason;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretFile;
import io.muster.http.server.Exchange;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.member.MemberView;
import io.muster.member.cluster.LeaveProtocol.Roster;
import io.muster.member.cluster.RotationProtocol;
import io.muster.member.cluster.RotationProtocol.ProxyReport;
import io.muster.member.cluster.RotationProtocol.RotationQuery;
import io.muster.member.cluster.RotationProtocol.RotationReport;
import io.muster.member.cluster.RotationProtocol.RotationStep;
import io.muster.member.cluster.RotationProtocol.SeenProxy;
import io.muster.traffic.inventory.CutOff;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes of [RotationProtocol].
final class RotationApi {
    private static final Logger LOG = LoggerFactory.getLogger(RotationApi.class);
    private static final String COMMAND = "etcdctl secret rotate";
    private static final int PROXIES_MAX = 10_000;
    private static final Duration PROXY_MEMORY = Duration.ofDays(1);

    private final MemberView member;
    private final RotationFile file;
    private final ClientSurvey clients;
    private final long started = System.nanoTime();
    // By instance, oldest first. Guarded by this.
    private final SequencedMap<Long, Poll> polls = new LinkedHashMap<>();

    private record Poll(ProxyReport report, String address, long nanoTime) {}

    RotationApi(MemberView member, SecretFile file, ClientSurvey clients) {
        this.clients = clients;
        this.member = member;
        this.file = new RotationFile(file);
    }

    void addTo(MessageRoutes routes) {
        Audience holders = Audience.SECRET_HOLDERS;
        routes.add(RotationProtocol.MEMBERS, holders, COMMAND, RotationQuery.class, (query, _) -> roster(query));
        routes.add(RotationProtocol.REPORT, holders, COMMAND, RotationQuery.class, (query, _) -> report(query));
        routes.add(CutOff.PATH, holders, COMMAND, CutOff.Question.class, (question, _) -> cutOff(question));
        routes.add(RotationProtocol.PUSH, holders, COMMAND, RotationStep.class, this::push);
        routes.add(RotationProtocol.PULL, holders, COMMAND, Rotation.class, this::pull);
        routes.add(RotationProtocol.POLL, holders, "etcd --proxy=on", ProxyReport.class, (report, exchange) -> {
            note(new Poll(report, address(exchange), System.nanoTime()));
            return file.state();
        });
    }

    private Roster roster(RotationQuery query) throws Denial {
        requireSelf(query);
        requireCurrent();
        return new Roster(member.clusterId(), member.members(), member.voters(), member.targetSize());
    }

    private CutOff cutOff(CutOff.Question question) throws Denial {
        requireCurrent();
        ClusterRecord cluster = member.cluster();
        return CutOff.of(
                question.secret(), clients.cluster().join(), cluster.clients().issued(), cluster.revocations());
    }

    private void requireCurrent() throws Denial {
        if (member.keyspace().barrier().join().isPresent()) {
            throw new Denial(503, "it has no quorum");
        }
    }

    private RotationReport report(RotationQuery query) throws Denial {
        requireSelf(query);
        List<String> leftBehind = member.leftBehind().stream()
                .flatMap(former -> former.peerUrls().stream())
                .filter(url -> member.members().stream()
                        .noneMatch(current -> current.peerUrls().contains(url)))
                .toList();
        return new RotationReport(
                file.state(), file.obstacle().orElse(""), millisSince(started), proxies(), leftBehind);
    }

    private void requireSelf(RotationQuery query) throws Denial {
        if (query.memberId() != 0 && query.memberId() != member.id()) {
            throw misdirected();
        }
    }

    private void requireSelf(Exchange exchange) throws Denial {
        String meant = Request.extractQueryParameters(exchange.request()).getValue(RotationProtocol.MEMBER);
        if (meant != null && !meant.equals(Long.toHexString(member.id()))) {
            throw misdirected();
        }
    }

    private Denial misdirected() {
        return new Denial(
                421,
                RotationProtocol.MISDIRECTED + Long.toHexString(member.id())
                        + "; each member needs its own --advertise-client-urls");
    }

    private Rotation push(RotationStep step, Exchange exchange) throws Denial {
        requireSelf(exchange);
        try {
            file.advance(step.target(), step.added());
        } catch (IOException e) {
            throw new Denial(409, Reason.of(e));
        }
        LOG.info("{} has rotated the cluster secret file to {}", address(exchange), step.target());
        return file.state();
    }

    private RotationStep pull(Rotation wanted, Exchange exchange) throws Denial {
        requireSelf(exchange);
        ClusterSecret secret = file.newSecret()
                .filter(added -> file.file().current().find(wanted.to()).equals(Optional.of(added)))
                .orElseThrow(() -> new Denial(
                        409, COMMAND + " is not installing " + wanted.to() + "; copy the secret file by SSH"));
        LOG.info("handing out the new cluster secret {} to {}", wanted.to(), address(exchange));
        return new RotationStep(wanted, secret.reveal());
    }

    private synchronized void note(Poll poll) {
        polls.putLast(poll.report().instance(), poll);
        if (polls.size() > PROXIES_MAX) {
            polls.pollFirstEntry();
        }
    }

    private synchronized List<SeenProxy> proxies() {
        polls.values().removeIf(poll -> millisSince(poll.nanoTime()) > PROXY_MEMORY.toMillis());
        return polls.values().stream()
                .map(poll -> new SeenProxy(poll.report(), poll.address(), millisSince(poll.nanoTime())))
                .toList();
    }

    private static String address(Exchange exchange) {
        return String.valueOf(Request.getRemoteAddr(exchange.request()));
    }

    private static long millisSince(long nanoTime) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanoTime);
    }
}
