package io.muster.etcdctl.secret;

import static io.muster.etcdctl.secret.RotatingCluster.failure;
import static io.muster.etcdctl.secret.RotatingCluster.label;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.flags.Flag;
import io.muster.common.os.Manual;
import io.muster.common.os.Reason;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretRing;
import io.muster.etcdctl.secret.RotatingCluster.Surveyed;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Host;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Command;
import io.muster.member.cluster.RotationProtocol.RotationStep;
import io.muster.member.cluster.RotationProtocol.SeenProxy;
import io.muster.traffic.inventory.CutOff;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// `secret rotate`. It keeps no state but the secret files, so any run continues where another has stopped. The
/// operator's file takes each step last, because it may be a member's, which must wait for its turn.
public final class RotateCommand {
    private static final Flag FINISH =
            Flag.toggle("finish", "drop the old secret; confirms that user-data and applications have the new one");
    private static final Flag ABORT = Flag.toggle("abort", "drop the new secret instead");
    private static final Flag FORCE =
            Flag.toggle("force", "with --finish or --abort: continue although clients would be cut off");
    // Lets servers replace their links and local certificates, and requests on older connections end.
    private static final Duration SETTLING = Duration.ofSeconds(2);
    private static final String BY_HAND = "see \"Rotate by hand\" in " + Manual.page("docs/operate/rotation.md");

    private final Host host;
    private final boolean forced;
    private final RotationFile own;
    private final RotatingCluster cluster;

    private RotateCommand(Host host, HolderClient client, boolean forced) {
        this.forced = forced;
        this.host = host;
        this.own = new RotationFile(client.secret());
        this.cluster = new RotatingCluster(client);
    }

    public static V3Command command() {
        return V3Command.leaf(
                        "rotate",
                        "add a new cluster secret on all servers; then --finish drops the old one",
                        "",
                        List.of(FINISH, ABORT, FORCE),
                        RotateCommand::run)
                .printingText();
    }

    private static ExitCode run(Invocation run) throws CommandFailure, InterruptedException {
        run.expect(0, 0, "secret rotate takes no arguments; it generates the new secret");
        if (run.line().isSet(FINISH) && run.line().isSet(ABORT)) {
            throw Invocation.usage("--finish cannot be combined with --abort; give one of them");
        }
        if (run.line().isSet(FORCE) && !run.line().isSet(FINISH) && !run.line().isSet(ABORT)) {
            throw Invocation.usage("--force applies only to --finish and --abort; omit it");
        }
        var command =
                new RotateCommand(run.host(), HolderClient.open(run), run.line().isSet(FORCE));
        RotationFile own = command.own;
        requireReady("this command", own.state(), own.obstacle().orElse(""));
        try (FileChannel lock = FileChannel.open(
                own.sibling(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (!acquire(lock)) {
                throw failure(
                        "another etcdctl secret rotate is using " + own.file().path() + "; wait for it");
            }
            command.cluster.survey();
            if (run.line().isSet(ABORT)) {
                command.abort();
            } else if (run.line().isSet(FINISH)) {
                command.finish();
            } else {
                command.begin();
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw failure("cannot update " + own.file().path() + ": " + Reason.of(e)
                    + "; correct that, and repeat this command");
        }
    }

    private static boolean acquire(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    private void begin() throws CommandFailure, IOException, InterruptedException {
        Optional<Rotation> resumed = underWay().stream().findFirst();
        ClusterSecret secret =
                resumed.isPresent() ? newSecret(resumed.get()) : ClusterSecret.generate(new SecureRandom());
        Rotation first = resumed.orElseGet(() -> new Rotation(
                Stage.ADDED,
                own.state().fingerprints().getFirst(),
                new SecretRing(List.of(secret)).fingerprints().getFirst()));
        requireAllReady(first);
        Path copy = add(first, secret);
        list(first);
        say("The new secret is in " + copy + ". Next:");
        say("  1. Give applications new files from etcdctl cert issue, and restart those that read them only once.");
        say("  2. Put the new secret in the user-data. A machine that boots with it waits for --finish to join.");
        say("  3. Run etcdctl secret rotate --finish, which ends the old secret and its certificates.");
    }

    private void finish() throws CommandFailure, IOException, InterruptedException {
        Rotation first = underWay().stream().findFirst().orElse(null);
        if (first == null) {
            confirmEnd(Stage.FINISHED);
            return;
        }
        requireAllReady(first);
        requireUnused(
                first.from(),
                "Give each new files from etcdctl cert issue, and let it connect with them; retire an unused name"
                        + " with etcdctl cert revoke NAME, which for root also ends copies of /run/muster/tls");
        // Also for the machines that have joined with the old secret.
        if (!own.state().equals(first.at(Stage.FINISHED))) {
            var _ = add(first, newSecret(first));
        }
        take(new RotationStep(first.at(Stage.SWAPPED), ""));
        say("Step 2 of 3: the new secret " + first.to() + " signs.");
        Thread.sleep(SETTLING);
        take(new RotationStep(first.at(Stage.FINISHED), ""));
        say("Step 3 of 3: the old secret " + first.from() + " is no longer trusted.");
        list(first.at(Stage.FINISHED));
        say("The rotation is finished. The new secret is in " + own.file().path() + ".");
    }

    private void abort() throws CommandFailure, IOException, InterruptedException {
        List<Rotation> rotations = underWay();
        if (rotations.isEmpty()) {
            confirmEnd(Stage.ABORTED);
        }
        for (Rotation first : rotations) {
            if (states().anyMatch(state -> state.hasReached(first.at(Stage.SWAPPED)))) {
                throw failure("the new secret " + first.to()
                        + " already signs, so it is too late to abort; run etcdctl secret rotate --finish");
            }
            // A revocation would also end the previous files, so it is no remedy here.
            requireUnused(
                    first.to(),
                    "Give each its previous files, and let it connect with them; a name that has never used its new"
                            + " files needs --force");
        }
        for (Rotation first : rotations) {
            Rotation aborted = first.at(Stage.ABORTED);
            cluster.take(new RotationStep(aborted, ""));
            if (own.state().allows(aborted)) {
                own.advance(aborted, Optional.empty());
            }
            list(aborted);
            say("The rotation is aborted. The secret " + first.to() + " and its certificates are no longer trusted.");
        }
    }

    private void requireUnused(String secret, String remedy) throws CommandFailure {
        CutOff effect = cluster.cutOff(secret);
        effect.notes().forEach(note -> host.printError("Warning: " + note));
        List<String> lines = new ArrayList<>();
        if (!effect.clients().isEmpty()) {
            lines.add("dropping the secret " + secret + " cuts off these clients:");
            effect.clients().forEach(client -> lines.add("  " + client));
        }
        if (!effect.unknown().isEmpty()) {
            lines.add("some clients may use the secret " + secret + " unnoticed:");
            effect.unknown().forEach(gap -> lines.add("  " + gap));
        }
        if (lines.isEmpty()) {
            return;
        }
        String list = String.join("\n", lines);
        if (!forced) {
            throw failure(list + "\nNothing was changed. "
                    + (effect.clients().isEmpty() ? "Upgrade or check those members" : remedy)
                    + ". Then repeat this command, or add --force to continue anyway.");
        }
        host.printError("Warning: " + list);
    }

    // The previous run may have been interrupted while it waited for the proxies.
    private void confirmEnd(Stage end) throws CommandFailure, IOException, InterruptedException {
        Rotation last = own.state();
        if (last.stage() != end) {
            throw failure("no rotation is under way; start one with etcdctl secret rotate");
        }
        cluster.take(new RotationStep(last, ""));
        list(last);
        say("The rotation from " + last.from() + " to " + last.to() + " is already "
                + end.name().toLowerCase(Locale.ROOT) + ".");
    }

    private Path add(Rotation first, ClusterSecret secret) throws CommandFailure, IOException, InterruptedException {
        Path copy = own.saveCopy(secret);
        take(new RotationStep(first, secret.reveal()));
        say("Step 1 of 3: the new secret " + first.to() + " is trusted.");
        return copy;
    }

    private void take(RotationStep step) throws CommandFailure, IOException, InterruptedException {
        cluster.take(step);
        own.advance(step.target(), step.added());
    }

    private ClusterSecret newSecret(Rotation first) throws CommandFailure {
        Optional<ClusterSecret> known = own.file().current().find(first.to());
        return known.isPresent() ? known.get() : cluster.pull(first);
    }

    // Each as its first step.
    private List<Rotation> underWay() {
        return states().filter(Rotation::underWay)
                .map(state -> state.at(Stage.ADDED))
                .distinct()
                .toList();
    }

    private Stream<Rotation> states() {
        return Stream.concat(cluster.members().stream().map(Surveyed::state), Stream.of(own.state()));
    }

    private void requireAllReady(Rotation first) throws CommandFailure {
        for (Surveyed member : cluster.members()) {
            requireReady(label(member.info()), member.state(), member.report().obstacle());
        }
        for (SeenProxy proxy : cluster.proxies()) {
            requireReady(label(proxy), proxy.report().state(), proxy.report().obstacle());
        }
        if (!states().allMatch(state -> state.hasReached(first) || state.allows(first))) {
            throw failure(
                    "the rotation to " + first.to()
                            + " is partly aborted, or overlaps with another; run etcdctl secret rotate --abort, and start again");
        }
    }

    private static void requireReady(String who, Rotation state, String obstacle) throws CommandFailure {
        if (state.stage() == Stage.MANUAL) {
            throw failure("the secret file of " + who + " has a second line that secret rotate did not install ("
                    + state + "); remove it, or " + BY_HAND);
        }
        if (!obstacle.isEmpty()) {
            throw failure(who + " cannot write its secret file: " + obstacle
                    + "; make it and its directory writable, or " + BY_HAND);
        }
    }

    private void list(Rotation target) {
        List<String> leftBehind = cluster.members().stream()
                .flatMap(member -> member.report().leftBehind().stream())
                .distinct()
                .toList();
        if (!leftBehind.isEmpty() && target.stage() != Stage.ABORTED) {
            host.printError(
                    "Warning: a forced start has left the members at " + String.join(", ", leftBehind)
                            + " behind. After --finish they cannot be fenced, and would accept writes; delete their data before they run again");
        }
        cluster.members().forEach(member -> say("  " + label(member.info()) + ": " + member.state()));
        cluster.proxies()
                .forEach(
                        proxy -> say("  " + label(proxy) + ": " + proxy.report().state()));
        for (SeenProxy proxy : cluster.silentProxies()) {
            if (RotatingCluster.isBehind(proxy, target)) {
                host.printError("Warning: " + label(proxy) + " has been silent for " + proxy.ageMillis() / 1000
                        + " s, and has " + proxy.report().state()
                        + (target.stage() == Stage.FINISHED
                                ? "; copy the new secret file to it"
                                : "; it follows when it is started"));
            }
        }
    }

    private void say(String line) {
        host.out().print(line + "\n");
        host.out().flush();
    }
}
