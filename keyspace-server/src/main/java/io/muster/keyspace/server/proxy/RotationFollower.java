package io.muster.keyspace.server.proxy;

import io.muster.common.secret.Rotation;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretFile;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.server.proxy.MemberPoller.PolledMember;
import io.muster.member.cluster.RotationProtocol;
import io.muster.member.cluster.RotationProtocol.ProxyReport;
import io.muster.member.cluster.RotationProtocol.RotationStep;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a proxy through the steps of `etcdctl secret rotate`. No list names the proxies, and they may listen on
/// loopback only, so they ask the members.
public final class RotationFollower implements MemberPoller.Task {
    private static final Logger LOG = LoggerFactory.getLogger(RotationFollower.class);

    private final long instance = new SecureRandom().nextLong();
    private final String name;
    private final RotationFile file;
    private boolean writable;

    public RotationFollower(String name, SecretFile file) {
        this.name = name;
        this.file = new RotationFile(file);
    }

    @Override
    public BackgroundJob job() {
        return BackgroundJob.ROTATION;
    }

    @Override
    public void poll(PolledMember member) throws IOException, InterruptedException {
        Rotation before = file.state();
        try {
            Rotation theirs = report(member);
            follow(theirs, member);
            confirm(theirs);
        } catch (FileSystemException e) {
            writable = false;
            throw e;
        }
        if (!file.state().equals(before)) {
            LOG.info("proxy: followed {} to the cluster secrets {}", member.endpoint(), file.state());
            var _ = report(member);
        }
    }

    private void confirm(Rotation theirs) {
        file.file().history().ifPresent(history -> history.unsettled()
                .filter(own -> Set.copyOf(own.fingerprints()).equals(Set.copyOf(theirs.fingerprints())))
                .ifPresent(history::confirm));
    }

    private Rotation report(PolledMember member) throws IOException, InterruptedException {
        // The check writes to the disk, so it is not repeated every second.
        String obstacle = writable && Files.isWritable(file.file().path())
                ? ""
                : file.obstacle().orElse("");
        writable = obstacle.isEmpty();
        return member.ask(
                RotationProtocol.POLL, new ProxyReport(instance, name, file.state(), obstacle), Rotation.class);
    }

    private void follow(Rotation theirs, PolledMember member) throws IOException, InterruptedException {
        if (!writable || theirs.stage() == Stage.NONE || theirs.stage() == Stage.MANUAL) {
            return;
        }
        Rotation own = file.state();
        // A rotation starts only after the previous one has ended on all members. This proxy has missed that end.
        if (theirs.underWay() && own.underWay() && !own.to().equals(theirs.to())) {
            if (own.to().equals(theirs.from())) {
                file.catchUp(own.at(Stage.FINISHED));
            } else if (own.from().equals(theirs.from())) {
                file.catchUp(own.at(Stage.ABORTED));
            }
        }
        Rotation first = theirs.at(Stage.ADDED);
        if (theirs.underWay() && file.state().allows(first)) {
            file.advance(
                    first,
                    member.ask(RotationProtocol.PULL, first, RotationStep.class).added());
        }
        file.catchUp(theirs);
    }
}
