package io.muster.etcdctl.audit;

import io.muster.common.flags.Flag;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.etcdctl.v3.V3Command;
import java.util.List;

/// The arguments of `audit`. Every v3 command loads this class, so it uses none of the search.
public final class AuditVerb {
    public static final String SUMMARY = "find who changed a key, in the files of --audit-log";

    static final Flag KEY = Flag.text("key", "only requests that concern this key, also through a range or a lease");
    static final Flag PREFIX = Flag.text("prefix", "only requests that concern a key with this beginning");
    static final Flag USER = Flag.text("user", "only requests of this user or certificate name");
    static final Flag SINCE = Flag.text("since", "only requests from this time on, such as 2030-01-31T14:05:00Z or 2h");
    static final Flag UNTIL = Flag.text("until", "only requests up to this time");
    static final Flag READS = Flag.toggle("reads", "also list permitted reads, if --audit-log-reads has logged them");

    private AuditVerb() {}

    public static V3Command command() {
        return V3Command.leaf(
                        "audit",
                        SUMMARY,
                        "[file, directory or - for stdin]...",
                        List.of(KEY, PREFIX, USER, SINCE, UNTIL, READS),
                        run -> new AuditCommand(run).perform())
                .printing(Format.SIMPLE, Format.JSON, Format.TABLE);
    }
}
