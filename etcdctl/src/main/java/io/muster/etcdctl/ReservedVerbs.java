package io.muster.etcdctl;

import io.muster.etcdctl.v3.V3Command;
import java.util.List;

/// The group `reserved`: the v2 directories that are closed to application certificates.
final class ReservedVerbs {
    private ReservedVerbs() {}

    static V3Command group() {
        return V3Command.group(
                "reserved",
                "close fleet's and locksmith's v2 keys to application certificates",
                V3Command.leaf(
                                "list",
                                "show which directories are closed",
                                "",
                                List.of(),
                                run -> ReservedCommand.list(run))
                        .printingText(),
                V3Command.leaf(
                                "close",
                                "close directories; by default, those of fleet and locksmith",
                                "[directory...]",
                                List.of(),
                                run -> ReservedCommand.close(run))
                        .printingText(),
                V3Command.leaf(
                                "open",
                                "open directories again; by default, all",
                                "[directory...]",
                                List.of(),
                                run -> ReservedCommand.open(run))
                        .printingText());
    }
}
