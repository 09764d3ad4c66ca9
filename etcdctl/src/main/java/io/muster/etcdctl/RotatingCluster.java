package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.Rotation.Stage;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Invocation;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.LeaveProtocol.Roster;
import io.muster.member.cluster.RotationProtocol;
import io.muster.member.cluster.RotationProtocol.RotationQuery;
import io.muster.member.cluster.RotationProtocol.RotationReport;
import io.muster.member.cluster.RotationProtocol.RotationStep;
import io.muster.member.cluster.RotationProtocol.SeenProxy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members and proxies of a cluster, as `secret rotate` sees and changes them.
final class RotatingCluster {
    // Proxies poll every second.
    private static final Duration PROXY_ROUND = Duration.ofSeconds(3);
    private static final Duration PROXY_SILENCE = Duration.ofSeconds(10);
    private static final Duration STEP_LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final HolderClient client;
    private List<Surveyed> members = List.of();

    record Surveyed(MemberInfo info, RotationReport report) {
        Rotation state() {
            return report.state();
        }
    }

    RotatingCluster(HolderClient client) {
        this.client = client;
    }

    /// Reads the member list, and asks every member.
    void survey() throws CommandFailure, InterruptedException {
        Roster roster = read(client.post(RotationProtocol.MEMBERS, json(new RotationQuery(0))), Roster.class);
        List<Surveyed> found = new ArrayList<>();
        for (MemberInfo member : roster.members()) {
            try {
                found.add(new Surveyed(
                        member,
                        ask(member, RotationProtocol.REPORT, new RotationQuery(member.id()), RotationReport.class)));
            } catch (CommandFailure e) {
                throw new CommandFailure(
                        e.code(),
                        e.lines() + "\nA rotation needs every member. Start " + label(member)
                                + ", or run etcdctl member remove " + member.hexId() + ", and repeat this command.");
            }
        }
        // The first member decides between concurrent commands.
        found.sort(Comparator.comparing(each -> each.info().id(), Long::compareUnsigned));
        members = found;
        if (members.stream().anyMatch(each -> each.report().uptimeMillis() < PROXY_ROUND.toMillis())) {
            Thread.sleep(PAUSE);
            survey();
        }
    }

    List<Surveyed> members() {
        return members;
    }

    /// The proxies that are polling.
    List<SeenProxy> proxies() {
        return latestPolls()
                .filter(proxy -> proxy.ageMillis() < PROXY_SILENCE.toMillis())
                .toList();
    }

    /// The proxies that have stopped polling, unless they have restarted or become members.
    List<SeenProxy> silentProxies() {
        Set<String> listed =
                proxies().stream().map(RotatingCluster::label).collect(Collectors.toCollection(HashSet::new));
        return latestPolls()
                .filter(proxy -> listed.add(label(proxy)))
                .filter(proxy -> members.stream()
                        .noneMatch(
                                each -> each.info().name().equals(proxy.report().name())))
                .toList();
    }

    /// The new secret of a rotation that is under way.
    ClusterSecret pull(Rotation first) throws CommandFailure {
        Surveyed source = members.stream()
                .filter(each -> each.state().underWay())
                .findFirst()
                .orElse(members.getFirst());
        return ask(source.info(), RotationProtocol.PULL, first, RotationStep.class)
                .added()
                .orElseThrow(() -> failure(label(source.info()) + " has sent no secret; repeat this command"));
    }

    /// Returns once all members, including those that join meanwhile, and all running proxies have taken a step.
    void take(RotationStep step) throws CommandFailure, InterruptedException {
        Rotation target = step.target();
        long deadline = System.nanoTime() + STEP_LIMIT.toNanos();
        while (true) {
            for (MemberInfo member : membersBefore(target)) {
                var _ = ask(member, RotationProtocol.PUSH, step, Rotation.class);
            }
            survey();
            List<String> behind = Stream.concat(
                            membersBefore(target).stream().map(RotatingCluster::label),
                            proxies().stream()
                                    .filter(proxy -> isBehind(proxy, target))
                                    .map(RotatingCluster::label))
                    .toList();
            if (behind.isEmpty()) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                throw failure("the secret file of " + String.join(", ", behind) + " has not changed to " + target
                        + "; see the log there, and repeat this command");
            }
            Thread.sleep(PAUSE);
        }
    }

    static boolean isBehind(SeenProxy proxy, Rotation target) {
        Rotation state = proxy.report().state();
        return target.stage() == Stage.ABORTED ? state.fingerprints().contains(target.to()) : !state.hasReached(target);
    }

    static String label(MemberInfo member) {
        return "member " + (member.name().isEmpty() ? member.hexId() : member.name());
    }

    static String label(SeenProxy proxy) {
        return "proxy " + proxy.report().name() + " at " + proxy.address();
    }

    static CommandFailure failure(String message) {
        return Invocation.failure(ExitCode.BAD_ARGUMENTS, message);
    }

    // A member in another rotation gets the abort of that one.
    private List<MemberInfo> membersBefore(Rotation target) {
        return members.stream()
                .filter(each -> !each.state().hasReached(target))
                .filter(each -> target.stage() != Stage.ABORTED
                        || !each.state().underWay()
                        || each.state().to().equals(target.to()))
                .map(Surveyed::info)
                .toList();
    }

    private Stream<SeenProxy> latestPolls() {
        Set<Long> seen = new HashSet<>();
        return members.stream()
                .flatMap(each -> each.report().proxies().stream())
                .sorted(Comparator.comparingLong(SeenProxy::ageMillis))
                .filter(proxy -> seen.add(proxy.report().instance()));
    }

    private <R extends Record> R ask(MemberInfo member, String path, Record message, Class<R> type)
            throws CommandFailure {
        return read(client.post(member, path, json(message)), type);
    }

    private static byte[] json(Record message) {
        return JoinProtocol.write(message).getBytes(StandardCharsets.UTF_8);
    }

    private static <R extends Record> R read(byte[] body, Class<R> type) throws CommandFailure {
        try {
            return JoinProtocol.read(body, type);
        } catch (IOException _) {
            // The parser's message may quote a secret.
            throw failure("a member's response is malformed; use the etcdctl of the members' release");
        }
    }
}
