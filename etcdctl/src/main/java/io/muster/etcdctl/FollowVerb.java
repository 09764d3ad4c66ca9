package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import java.util.List;

/// The verb `follow`.
record FollowVerb(DataDirCommands.DataDirPaths from) implements Subcommand {
    private static final Flag DATA_DIR = Flag.text("data-dir", "data directory of the running etcd member");
    private static final Flag WAL_DIR = Flag.text("wal-dir", "dedicated WAL directory, if the member has one");

    static final Verb FOLLOW = new Verb.Leaf(
            "follow",
            "replicate a running etcd 2 or 3 member's data directory until it stops, for a fast cutover",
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
