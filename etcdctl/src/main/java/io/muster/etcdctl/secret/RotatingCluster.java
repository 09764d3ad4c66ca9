package io.muster.etcdctl.secret;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.secret.RotationFile;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Invocation;
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.LeaveProtocol.Roster;
import io.muster.member.cluster.RotationProtocol;
import io.muster.member.cluster.RotationProtocol.RotationQuery;
import io.muster.member.cluster.RotationProtocol.RotationReport;
import io.muster.member.cluster.RotationProtocol.RotationStep;
import io.muster.member.cluster.RotationProtocol.SeenProxy;
import io.muster.traffic.inventory.CutOff;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members and proxies of a cluster, as `secret rotate` sees and changes them.
public final class RotatingCluster {
    // Proxies poll every second.
    private static final Duration PROXY_ROUND = Duration.ofSeconds(3);
    private static final Duration PROXY_SILENCE = Duration.ofSeconds(10);
    private static final Duration STEP_LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final HolderClient client;
    private List<Surveyed> members = List.of();
    private ClientUrls urls = new ClientUrls(List.of());

    public record Surveyed(MemberInfo info, RotationReport report) {
        public Rotation state() {
            return report.state();
        }
    }

    public record Unreached(MemberInfo info, String cause) {
        boolean isJoining() {
            return info.clientUrls().isEmpty();
        }

        String advice() {
            return (isJoining() ? label(info) + " has not finished joining" : cause)
                    + "\nA rotation needs every member. Start " + label(info)
                    + ", or check its log and secret file if it runs, and repeat this command."
                    + " Only if it is gone for good, run etcdctl member remove " + info.hexId() + ".";
        }
    }

    public record Answers(List<Surveyed> reached, List<Unreached> failed) {}

    public RotatingCluster(HolderClient client) {
        this.client = client;
    }

    /// Reads the member list, and asks every member once.
    public Answers askAll() throws CommandFailure {
        Roster roster = read(client.post(RotationProtocol.MEMBERS, json(new RotationQuery(0))), Roster.class);
        List<Surveyed> found = new ArrayList<>();
        List<Unreached> failed = new ArrayList<>();
        urls = new ClientUrls(roster.members());
        for (MemberInfo member : roster.members()) {
            try {
                var query = new RotationQuery(member.id());
                found.add(new Surveyed(member, ask(member, RotationProtocol.REPORT, query, RotationReport.class)));
            } catch (CommandFailure e) {
                failed.add(new Unreached(member, e.lines()));
            }
        }
        // The first member decides between concurrent commands.
        found.sort(Comparator.comparing(each -> each.info().id(), Long::compareUnsigned));
        return new Answers(found, failed);
    }

    /// Gets a report from every member, and waits for those that are joining.
    void survey() throws CommandFailure, IOException, InterruptedException {
        long deadline = System.nanoTime() + STEP_LIMIT.toNanos();
        Set<Long> joining = new HashSet<>();
        while (true) {
            Answers answers = askAll();
            if (answers.failed().stream().anyMatch(each -> !each.isJoining()) && followSwap(answers.reached())) {
                continue;
            }
            for (Unreached member : answers.failed()) {
                if (member.isJoining() || isNew(member.info())) {
                    joining.add(member.info().id());
                }
                if (!joining.contains(member.info().id()) || System.nanoTime() - deadline > 0) {
                    throw failure(member.advice());
                }
            }
            if (answers.failed().isEmpty()
                    && answers.reached().stream()
                            .allMatch(each -> each.report().uptimeMillis() >= PROXY_ROUND.toMillis())) {
                members = answers.reached();
                return;
            }
            Thread.sleep(PAUSE);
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

    /// The clients that depend on a secret. Any member with an inventory asks the others.
    CutOff cutOff(String secret) {
        List<String> errors = new ArrayList<>();
        for (Surveyed member : members) {
            try {
                return ask(member.info(), CutOff.PATH, new CutOff.Question(secret), CutOff.class);
            } catch (CommandFailure e) {
                errors.add(label(member.info()) + " cannot report the clients, as with release 0.3.0 ("
                        + e.lines().replaceFirst("^Error: ", "") + ")");
            }
        }
        return new CutOff(List.of(), errors, List.of());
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
    void take(RotationStep step) throws CommandFailure, IOException, InterruptedException {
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

    private boolean isNew(MemberInfo member) {
        return !members.isEmpty()
                && members.stream().noneMatch(each -> each.info().id() == member.id());
    }

    // From step 2 on, members with only the new secret can join. They reject this command until its file signs with it.
    private boolean followSwap(List<Surveyed> reached) throws IOException {
        var own = new RotationFile(client.secret());
        Rotation state = own.state();
        if (state.stage() != Stage.ADDED
                || reached.stream().noneMatch(each -> each.state().hasReached(state.at(Stage.SWAPPED)))) {
            return false;
        }
        own.advance(state.at(Stage.SWAPPED), Optional.empty());
        return true;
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
        return read(client.post(member, urls, path, json(message)), type);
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
