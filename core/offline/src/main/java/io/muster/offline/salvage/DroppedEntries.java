package io.muster.offline.salvage;

import io.muster.keyspace.Command;
import io.muster.storage.LogRecord;
import io.muster.storage.LogRemains;
import java.io.IOException;
import java.util.stream.Stream;

/// Lists the entries that one of the two stores does not get, and what they wrote.
///
/// @param last the last entry that the member is known to have had
record DroppedEntries(LogRemains log, long last, LossReport report) {
    enum Api {
        V2,
        V3
    }

    /// @param kept the last entry that the store has
    void list(Api api, long kept) throws IOException {
        String data = api == Api.V2 ? "v2" : "v3";
        if (kept < last) {
            report.lost("all " + data + " changes in " + range(kept + 1, last));
        }
        long index = kept;
        for (LogRecord.Entry entry = log.after(index); entry != null; entry = log.after(index)) {
            unreadable(api, index + 1, entry.index() - 1);
            index = entry.index();
            writes(api, entry.payload()).forEach(report::lost);
        }
        unreadable(api, index + 1, last);
        if (log.hasLostItsEnd()) {
            report.lost("whatever followed entry " + last + ", which may include changes of users and roles");
            probable(api, last + 1, Long.MAX_VALUE);
        }
    }

    private void unreadable(Api api, long first, long through) {
        if (first <= through) {
            report.lost("the content of " + range(first, through) + " is unknown, and may include changes of any "
                    + (api == Api.V2 ? "v2" : "v3") + " keys, users and roles");
            probable(api, first, through);
        }
    }

    private void probable(Api api, long first, long through) {
        log.unverified().forEach((index, payload) -> {
            if (index >= first && index <= through) {
                writes(api, payload).forEach(write -> report.lost(write + " (read from damaged entry " + index + ")"));
            }
        });
    }

    private static Stream<String> writes(Api api, byte[] payload) {
        return LoggedWrites.commands(payload).stream().flatMap(command -> switch (api) {
            case V2 -> LoggedWrites.ofV2(command);
            case V3 -> command instanceof Command.V3 v3 ? LoggedWrites.ofV3(LoggedWrites.parse(v3)) : Stream.empty();
        });
    }

    private static String range(long first, long through) {
        return first == through ? "entry " + first : "entries " + first + " to " + through;
    }
}
