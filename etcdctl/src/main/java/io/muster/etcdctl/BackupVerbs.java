package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.flags.Flag;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.etcdctl.v3.V3Command;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;

/// The arguments of the commands for a continuous backup. They work with any value of `ETCDCTL_API`.
final class BackupVerbs {
    static final Flag URL = Flag.text("backup-url", "the members' --backup-url: s3://BUCKET/PREFIX or a directory");
    static final Flag KEY_FILE = Flag.text("backup-key-file", "the key of an encrypted backup");
    static final Flag TIMELINE =
            Flag.text("timeline", "the timeline to read, in place of the one that has the writes of all others");
    static final Flag DROPPED = Flag.text("timeline", "the timelines to give up, separated by commas");
    static final Flag REVISION =
            Flag.number("revision", "restore the state at this v3 revision").withDefault("");
    static final Flag TIME = Flag.text("time", "restore the state at this time, such as 2030-01-31T14:05:00Z");

    static final Flag MAX_AGE =
            Flag.duration("max-age", "0s", "fail if the newest state is older than this; 0 accepts any age");

    private BackupVerbs() {}

    static V3Command group(Terminal terminal) {
        List<Flag> source = List.of(URL, KEY_FILE, TIMELINE);
        List<Flag> restore = new ArrayList<>(List.of(URL, KEY_FILE, TIMELINE, REVISION, TIME));
        restore.addAll(SnapshotVerbs.RESTORE_FLAGS);
        return V3Command.group(
                "backup",
                "list, verify and restore a continuous backup, or undelete keys from it",
                V3Command.leaf("list", "print the periods that can be restored", "", source, run -> commands(
                                        run, terminal)
                                .list())
                        .printing(Format.SIMPLE, Format.JSON, Format.TABLE),
                V3Command.leaf(
                                "verify",
                                "read all objects, and rebuild the newest state in a temporary directory",
                                "",
                                List.of(URL, KEY_FILE, TIMELINE, MAX_AGE),
                                run -> commands(run, terminal).verify())
                        .printingText(),
                V3Command.leaf(
                                "restore",
                                "create a data directory for a new cluster's member",
                                "",
                                restore,
                                run -> commands(run, terminal).restore())
                        .printingText(),
                V3Command.leaf(
                                "drop",
                                "give up the present writes of a timeline, so that restores and doctor pass it over",
                                "",
                                List.of(URL, KEY_FILE, DROPPED),
                                run -> commands(run, terminal).drop())
                        .printingText(),
                UndeleteVerb.command(terminal));
    }

    /// A line up to the options that only the copy of a data directory has, whose values may look like subcommands.
    static List<String> beforeBackupDir(List<String> args) {
        return args.stream()
                .takeWhile(word -> !word.matches("--?backup-(wal-)?dir"))
                .toList();
    }

    private static BackupCommands commands(Invocation run, Terminal terminal) throws CommandFailure {
        if (!run.words().isEmpty() || run.line().text(URL).isEmpty()) {
            throw Invocation.usage(
                    "this command takes no arguments, and needs --backup-url with s3://BUCKET/PREFIX or a directory");
        }
        DataDirCommands.silenceServerLog();
        try {
            return new BackupCommands(BackupUrl.parse(run.line().text(URL)), run, terminal);
        } catch (IllegalArgumentException e) {
            throw Invocation.usage("--backup-url " + e.getMessage());
        }
    }
}
