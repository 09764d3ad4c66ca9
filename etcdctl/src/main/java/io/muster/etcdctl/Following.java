package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.keyspace.store.StoreImage;
import io.muster.offline.OldMember;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One run of `follow`, from the first look at the old member's files to ours beside them.
///
/// @param server the old member's API; null when no endpoint was named
record Following(
        DataDirCommands.DataDirPaths from, @Nullable OldServer server, Terminal terminal) {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final long PROGRESS_NANOS = Duration.ofSeconds(10).toNanos();

    /// Returns when the old member has stopped and its directory is taken over.
    ExitCode run() throws IOException, CommandFailure, InterruptedException {
        OldMember member = OldMember.follow(from.data(), from.wal());
        String v3 = member.v3();
        if (!v3.isEmpty()) {
            terminal.printLine(
                    from.data() + " holds " + v3 + "; it is not compared, and is imported once etcd has stopped");
        }
        if (server != null) {
            server.checkCluster(member.clusterId());
        }
        terminal.printLine("following member " + Long.toHexString(member.memberId()) + " in " + from.data()
                + "; stop it to switch");
        String shown = showProgress(member, "");
        if (server != null) {
            terminal.printLine(compare(member, server));
        }
        do {
            long last = System.nanoTime();
            while (member.readOn()) {
                if (System.nanoTime() - last > PROGRESS_NANOS) {
                    shown = showProgress(member, shown);
                    last = System.nanoTime();
                }
                Thread.sleep(PAUSE);
            }
        } while (!takeOver(member));
        return ExitCode.OK;
    }

    private static String compare(OldMember member, OldServer server) throws IOException, InterruptedException {
        try {
            return new CopyCheck(member, server).run();
        } catch (CommandFailure e) {
            // the old member may have been stopped, and then the switch is due
            return "not verified: " + e.lines().strip();
        }
    }

    private String showProgress(OldMember member, String shown) throws IOException {
        // The server is asked first, so the copy can only be behind if the log is.
        String lag = "";
        long wanted = server == null ? 0 : server.index();
        member.readOn();
        StoreImage image = member.image();
        if (server != null) {
            lag = wanted == 0
                    ? "; " + server.url() + " does not answer in time"
                    : ", " + Math.max(0, wanted - image.index()) + " behind " + server.url();
        }
        String line = image.root().size() + " keys at index " + image.index() + lag;
        if (!line.equals(shown)) {
            terminal.printLine(line);
        }
        return line;
    }

    private boolean takeOver(OldMember member) throws IOException, InterruptedException {
        StoreImage image = member.image();
        try (var _ = new InterruptCleanup()) {
            if (!member.takeOver(terminal::printLine)) {
                terminal.printLine("the old etcd was started again, so following goes on");
                return false;
            }
        } catch (IOException | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
        member.closedBecause()
                .ifPresent(
                        reason -> terminal.printError("Warning: the v2 API needs --enable-v2=true, because " + reason));
        String v3 = member.v3();
        terminal.printLine("took over " + image.root().size() + " keys at index " + image.index()
                + (v3.isEmpty() ? "" : " and " + v3)
                + "; go on with the flags of the old etcd: etcd --data-dir " + from.data()
                + (from.wal() == null ? "" : " --wal-dir " + from.wal()) + " ...");
        return true;
    }
}
