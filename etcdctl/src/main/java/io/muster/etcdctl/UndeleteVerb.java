package io.muster.etcdctl;

import io.muster.common.flags.Flag;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.etcdctl.v3.V3Command;
import java.util.List;

/// The arguments of `backup undelete`. Every v3 command loads this class, so it uses none of the backup's.
final class UndeleteVerb {
    static final Flag PREFIX =
            Flag.text("prefix", "the beginning of the v3 keys, and the v2 directory or key; '' for all keys");
    static final Flag DRY_RUN = Flag.toggle("dry-run", "print what would be put back, and change nothing");
    static final Flag SINCE = Flag.duration("since", "24h", "how far back to list deletions");

    private UndeleteVerb() {}

    static V3Command command(Terminal terminal) {
        return V3Command.leaf(
                        "undelete",
                        "put back the keys that existed at a time and are absent now; without a time, list deletions",
                        "",
                        List.of(
                                Flag.text(
                                        BackupVerbs.URL.name(),
                                        BackupVerbs.URL.summary() + " (default: $ETCD_BACKUP_URL)"),
                                BackupVerbs.KEY_FILE,
                                BackupVerbs.TIMELINE,
                                PREFIX,
                                Flag.text(
                                        BackupVerbs.TIME.name(),
                                        "a time before the deletion, such as 2030-01-31T14:05:00Z"),
                                Flag.number(BackupVerbs.REVISION.name(), "a v3 revision before the deletion")
                                        .withDefault(""),
                                DRY_RUN,
                                SINCE,
                                MigrateVerb.V2_USER),
                        run -> UndeleteCommand.of(run, terminal).perform())
                .printing(Format.SIMPLE, Format.JSON, Format.TABLE);
    }
}
