package io.muster.etcdctl;

import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.line.Arguments;
import io.muster.etcdctl.line.Flag;
import java.util.List;

/// The verb `follow`.
record FollowVerb(DataDirCommands.DataDirPaths from) implements Subcommand {
    private static final Flag DATA_DIR = Flag.text("data-dir", "directory of the running old member");
    private static final Flag WAL_DIR = Flag.text("wal-dir", "directory of its log, if separate");

    static final Verb FOLLOW = new Verb.Leaf(
            "follow",
            "copy a running etcd 2 or 3 from its data directory until it stops, so that this version can go on at once",
            "",
            List.of(DATA_DIR, WAL_DIR),
            FollowVerb::read);

    private static Subcommand read(Arguments line, Terminal terminal) throws CommandFailure {
        String dataDir = line.text(DATA_DIR);
        if (dataDir.isEmpty()) {
            throw CommandFailure.error(
                    ExitCode.BAD_ARGUMENTS, "name the directory of the old member: follow --data-dir ...");
        }
        return new FollowVerb(DataDirCommands.DataDirPaths.of(dataDir, line.text(WAL_DIR)));
    }

    @Override
    public ExitCode perform(Session session) throws CommandFailure, InterruptedException {
        return session.follow(from);
    }

    // Only the named endpoint is known to be the old member.
    @Override
    public boolean wantsAllMembers() {
        return false;
    }
}
