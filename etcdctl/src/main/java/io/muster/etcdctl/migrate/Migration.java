package io.muster.etcdctl.migrate;

import static io.muster.etcdctl.migrate.Report.count;
import static io.muster.etcdctl.migrate.V3Range.bytes;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.Utf8;
import io.muster.etcdctl.migrate.CopyTxn.Outcome;
import io.muster.etcdctl.v3.Host;
import io.muster.grpc.v3.PutRequest;
import io.muster.keyspace.Key;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// One run of `etcdctl migrate`. An interrupt ends it before the copy is written, or not at all.
public record Migration(V2Source v2, V3Calls v3, Options options, Host host) {
    /// The copy was written, but v2 may differ from it.
    public static final ExitCode STALE = new ExitCode(7);

    private static final int ATTEMPTS = 3;

    /// The arguments of the command.
    ///
    /// @param overwrite whether v3 keys may be replaced
    /// @param prune whether to delete the v3 keys that v2 lacks
    /// @param skipHidden whether the source omits hidden keys
    public record Options(Key prefix, boolean dryRun, boolean overwrite, boolean prune, boolean skipHidden) {}

    public ExitCode run() throws CommandFailure {
        for (int attempt = 1; ; attempt++) {
            V2Keys keys = v2.read(options.prefix());
            if (keys.entries().isEmpty()) {
                throw Report.unchanged("v2 has no keys at or below " + Report.name(options.prefix())
                        + "; give the whole name of a key, or of a directory that contains keys");
            }
            V3Range range = V3Range.read(v3, options.prefix(), !keys.entries().containsKey(options.prefix()));
            InstantSource clock = v2.clock(keys);
            CopyLeases leases = new CopyLeases(v3, keys.expiries(), clock);
            List<PutRequest> puts = keys.entries().entrySet().stream()
                    .map(entry -> CopyTxn.put(
                            bytes(entry.getKey().path()),
                            bytes(entry.getValue().value()),
                            leases.id(entry.getValue().expiry())))
                    .toList();
            List<ByteString> others = otherKeys(range, puts);
            CopyTxn txn = new CopyTxn(v3, range, puts, options.prune() ? others : List.of());
            txn.rehearse();
            if (options.dryRun()) {
                list(keys, range, leases, others);
                summarize("Would copy", keys, leases, others, "");
                return ExitCode.OK;
            }
            switch (write(txn, leases)) {
                case Outcome.Applied(long revision) -> {
                    summarize("Copied", keys, leases, others, " at revision " + revision);
                    return checkCurrent(keys, clock);
                }
                case Outcome.Overtaken(String reason) -> {
                    if (attempt == ATTEMPTS) {
                        throw Report.unchanged(reason);
                    }
                }
                case Outcome.Rejected(String reason) -> throw Report.unchanged(reason);
                case Outcome.Unknown(String reason) ->
                    throw new CommandFailure(
                            ExitCode.BAD_ARGUMENTS,
                            "Error: " + reason + "\nEither all keys were copied or none. Their leases are left to"
                                    + " expire. Read the v3 keys, or run the command again with --overwrite.");
            }
        }
    }

    /// The v3 keys that the copy does not replace. Fails if it would replace any without permission.
    private List<ByteString> otherKeys(V3Range range, List<PutRequest> puts) throws CommandFailure {
        List<ByteString> replaced = puts.stream()
                .map(PutRequest::getKey)
                .filter(range.keys()::contains)
                .toList();
        if (!replaced.isEmpty() && !options.overwrite()) {
            throw Report.unchanged("v3 already has " + names(replaced) + "; add --overwrite to replace existing keys");
        }
        Set<ByteString> others = new LinkedHashSet<>(range.keys());
        replaced.forEach(others::remove);
        if (options.skipHidden()) {
            // v2 may have these too.
            others.removeIf(key ->
                    key.substring(range.start().size() - 1).toStringUtf8().contains("/_"));
        }
        return List.copyOf(others);
    }

    private Outcome write(CopyTxn txn, CopyLeases leases) throws CommandFailure {
        host.catchSignals();
        Outcome outcome = null;
        try {
            leases.grant(host::printError);
            Report.stopIfInterrupted();
            outcome = txn.commit();
            return outcome;
        } finally {
            // Revoking the leases of a copy that was applied would delete a part of it.
            if (!(outcome instanceof Outcome.Applied || outcome instanceof Outcome.Unknown)) {
                int remaining = leases.revoke();
                if (remaining > 0) {
                    warn("up to " + count(remaining, "unused lease") + " could not be revoked, and will expire");
                }
            }
        }
    }

    private ExitCode checkCurrent(V2Keys copied, InstantSource clock) throws CommandFailure {
        V2Keys current;
        try {
            current = v2.read(options.prefix());
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    STALE,
                    e.lines()
                            + "\nThe keys were copied, but may be stale: v2 could not be read again to compare them.");
        }
        List<Key> changed = copied.changedIn(current, clock.instant());
        if (!changed.isEmpty()) {
            throw new CommandFailure(
                    STALE,
                    "Error: the copy is stale: v2 clients changed " + Report.names(changed) + " after index "
                            + copied.index() + "\nStop them, and run the command again with --overwrite --prune.");
        }
        return ExitCode.OK;
    }

    private void list(V2Keys keys, V3Range range, CopyLeases leases, List<ByteString> others) {
        keys.entries().forEach((key, entry) -> host.out()
                .print((range.keys().contains(bytes(key.path())) ? "~ " : "+ ")
                        + Report.name(key)
                        + (entry.expiry() == null ? "" : " (TTL " + leases.ttl(entry.expiry()) + ")")
                        + "\n"));
        if (options.prune()) {
            others.forEach(key -> host.out().print("- " + names(List.of(key)) + "\n"));
        }
    }

    private void summarize(String verb, V2Keys keys, CopyLeases leases, List<ByteString> others, String end) {
        String pruned = options.prune() ? ", deleting " + count(others.size(), "other key") : "";
        host.out()
                .print("%s %s with %s from v2 index %s to v3%s%s\n"
                        .formatted(
                                verb,
                                count(keys.entries().size(), "key"),
                                count(leases.count(), "lease"),
                                Long.toUnsignedString(keys.index()),
                                end,
                                pruned));
        host.out().flush();
        if (!keys.emptyDirectories().isEmpty()) {
            warn("v3 has no directories, so empty ones are omitted: " + Report.names(keys.emptyDirectories()));
        }
        if (!options.prune() && !others.isEmpty()) {
            warn("keys that are only in v3 are kept unless you add --prune: " + names(others));
        }
    }

    private void warn(String text) {
        host.printError("Warning: " + text);
    }

    private static String names(List<ByteString> keys) {
        return Report.names(
                keys.stream().map(key -> Utf8.decode(key.toByteArray())).toList());
    }
}
