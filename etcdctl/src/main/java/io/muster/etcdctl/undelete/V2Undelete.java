package io.muster.etcdctl.undelete;

import io.muster.backup.deletion.KeyPrefix;
import io.muster.etcdctl.undelete.KeyOutcome.Kind;
import io.muster.etcdctl.undelete.V2Calls.Result;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.store.Tree;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Puts back v2 keys with `prevExist=false`, each directory before its content.
public final class V2Undelete {
    private static final KeyOutcome EXPIRED = KeyOutcome.skipped("its TTL, or that of a directory above it, has ended");
    private static final KeyOutcome BLOCKED = KeyOutcome.skipped("a key has the place of a directory above it");
    private static final KeyOutcome OTHER_KIND = KeyOutcome.skipped("a key of that name exists");
    // With its old name it would be first in line, before the client that holds the lock now.
    private static final KeyOutcome LOCK =
            KeyOutcome.skipped("it is an in-order key with a TTL, as those of locks and elections are");
    private static final Pattern IN_ORDER = Pattern.compile("[0-9]{20}");

    private static final int MAX_WRITES = 16;
    private static final long MAX_SHARED_BYTES = 256 << 10;
    private static final long MAX_LISTED_BYTES = 4 << 20;
    // A TTL is written in whole seconds, and starts when it arrives.
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    private final V2Calls cluster;
    private final UndeleteReport report;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Queue<Pending> pending = new ArrayDeque<>();

    /// What the directories above a node mean for it.
    ///
    /// @param objection why nothing can be written there; null if it can
    /// @param end when the node was to expire with a directory that no longer has that TTL; it then gets its own
    /// @param expiring the present directory that expires first
    /// @param missing whether a directory is known to be absent, in a dry run
    private record Above(
            @Nullable KeyOutcome objection,
            @Nullable Instant end,
            @Nullable ExpiringDirectory expiring,
            boolean missing) {
        static final Above NOTHING = new Above(null, null, null, false);

        Above objecting(KeyOutcome outcome) {
            return new Above(outcome, end, expiring, missing);
        }
    }

    private record Pending(Key key, Future<KeyOutcome> outcome) {}

    /// The outcome of an attempt to create a node.
    ///
    /// @param node what was created; null in a dry run, and if nothing was
    private record Attempt(KeyOutcome outcome, @Nullable Node node) {}

    public V2Undelete(V2Calls cluster, UndeleteReport report) {
        this.cluster = cluster;
        this.report = report;
    }

    /// Call it once.
    public void run(Tree.Directory root, KeyPrefix prefix) throws KeyspaceFailure, InterruptedException {
        Key top = prefix.path().orElseThrow();
        Above above = Above.NOTHING;
        Key key = Key.ROOT;
        // Permanent directories above the prefix need no request, and so no permission.
        for (String name : top.parent().segments()) {
            key = key.child(name);
            if (KeyPrefix.find(root, key) instanceof Tree.Directory past && past.expiration() != null) {
                above = enter(key, past, above, new HashMap<>());
            }
        }
        try {
            visit(top, Objects.requireNonNull(prefix.in(root)), above, null);
            awaitUntil(0);
        } finally {
            // Writes that were sent are still reported.
            threads.close();
            for (Pending write : pending) {
                if (write.outcome.state() == Future.State.SUCCESS) {
                    report.add(2, write.key.path(), false, write.outcome.resultNow());
                }
            }
        }
    }

    /// @param listed the present node, if the listing of its directory has it
    private void visit(Key key, Tree past, Above above, @Nullable Node listed)
            throws KeyspaceFailure, InterruptedException {
        report.requireProgress();
        switch (past) {
            case Tree.Directory directory -> {
                awaitUntil(0);
                Map<String, Node> present = new HashMap<>();
                Above inside = enter(key, directory, above, present);
                for (Map.Entry<String, Tree> child : directory.children().entrySet()) {
                    visit(key.child(child.getKey()), child.getValue(), inside, present.get(child.getKey()));
                }
            }
            case Tree.File file when listed != null -> report.add(2, key.path(), false, present(file, listed));
            case Tree.File file -> {
                boolean alone =
                        file.weight() > MAX_SHARED_BYTES || (above.expiring != null && above.expiring.endsSoon());
                awaitUntil(alone ? 0 : MAX_WRITES - 1);
                pending.add(new Pending(key, threads.submit(() -> create(key, file, above).outcome)));
                awaitUntil(alone ? 0 : MAX_WRITES);
            }
        }
    }

    /// Creates a directory unless it exists.
    ///
    /// @param present gets the children that are known to exist
    private Above enter(Key key, Tree.Directory past, Above above, Map<String, Node> present)
            throws KeyspaceFailure, InterruptedException {
        if (above.objection != null || above.missing) {
            return created(key, past, above, create(key, past, above));
        }
        // A read has all children, so a large directory is read only if its TTL matters.
        if (past.weight() > MAX_LISTED_BYTES && past.expiration() == null && above.end == null) {
            return key.isRoot() ? above : created(key, past, above, create(key, past, above));
        }
        Result read = cluster.read(key, true);
        if (!(read instanceof Result.Done(Node now))) {
            return key.isRoot() ? above : created(key, past, above, create(key, past, above));
        }
        if (!now.dir()) {
            report.add(2, key.path(), true, OTHER_KIND);
            return above.objecting(BLOCKED);
        }
        for (Node child : now.nodes()) {
            // A listing replaces the bytes that are not UTF-8.
            if (child.key().name().indexOf('\uFFFD') < 0) {
                present.put(child.key().name(), child);
            }
        }
        // The TTL of a directory that was never deleted is its owner's to refresh.
        Instant end = now.createdIndex() == past.createdIndex() ? null : earlier(above.end, past.expiration());
        return within(now, end, above);
    }

    private Above created(Key key, Tree.Directory past, Above above, Attempt attempt) {
        KeyOutcome outcome = attempt.outcome;
        Instant end = earlier(above.end, past.expiration());
        // A user may be allowed to write the keys of a directory, but not the directory itself.
        if (outcome.equals(KeyOutcome.EXISTS)
                || (outcome.kind() == Kind.FAILED && !past.children().isEmpty())) {
            return new Above(null, end, above.expiring, false);
        }
        report.add(2, key.path(), true, outcome);
        if (outcome.kind() != Kind.RESTORED) {
            return above.objecting(outcome.equals(OTHER_KIND) ? BLOCKED : outcome);
        }
        return attempt.node == null ? new Above(null, end, above.expiring, true) : within(attempt.node, null, above);
    }

    private Above within(Node directory, @Nullable Instant end, Above above) {
        Instant own = directory.expiration();
        ExpiringDirectory expiring = own != null && (above.expiring == null || own.isBefore(above.expiring.end()))
                ? new ExpiringDirectory(cluster, directory)
                : above.expiring;
        boolean covered = end != null && expiring != null && expiring.end().isBefore(end.plus(TOLERANCE));
        return new Above(null, covered ? null : end, expiring, false);
    }

    private Attempt create(Key key, Tree past, Above above) throws KeyspaceFailure, InterruptedException {
        if (above.objection != null) {
            return new Attempt(above.objection, null);
        }
        Instant end = earlier(above.end, past.expiration());
        KeyOutcome objection = objection(key, past, end, above);
        if (objection != null || report.isDryRun()) {
            KeyOutcome ifAbsent = Objects.requireNonNullElse(objection, KeyOutcome.RESTORED);
            return new Attempt(above.missing ? ifAbsent : look(key, past, ifAbsent), null);
        }
        String value = past instanceof Tree.File file ? file.value() : "";
        Result result = cluster.write(() -> new Command.Create(
                key,
                past instanceof Tree.Directory,
                value,
                end == null ? null : Duration.ofSeconds(Math.max(1, secondsUntil(end)))));
        return switch (result) {
            case Result.Done(Node node) ->
                above.expiring != null && above.expiring.undoIfLate(node)
                        ? new Attempt(EXPIRED, null)
                        : new Attempt(KeyOutcome.RESTORED, node);
            case Result.Refused refused when refused.is(ErrorCode.KEY_EXISTS) -> taken(key, past, refused.repeated());
            case Result.Refused refused -> new Attempt(explain(refused), null);
        };
    }

    private @Nullable KeyOutcome objection(Key key, Tree past, @Nullable Instant end, Above above)
            throws KeyspaceFailure, InterruptedException {
        if ((end != null && secondsUntil(end) < 1) || (above.expiring != null && !above.expiring.lives())) {
            return EXPIRED;
        }
        return past instanceof Tree.File
                        && past.expiration() != null
                        && IN_ORDER.matcher(key.name()).matches()
                ? LOCK
                : null;
    }

    /// The outcome for a node that is not written.
    private KeyOutcome look(Key key, Tree past, KeyOutcome ifAbsent) throws KeyspaceFailure, InterruptedException {
        return switch (cluster.read(key, past instanceof Tree.Directory)) {
            case Result.Done(Node now) -> present(past, now);
            case Result.Refused refused
            when refused.is(ErrorCode.KEY_NOT_FOUND) || ifAbsent.kind() == Kind.SKIPPED -> ifAbsent;
            case Result.Refused refused -> explain(refused);
        };
    }

    /// @param repeated whether the node may be that of an attempt whose response was lost
    private Attempt taken(Key key, Tree past, boolean repeated) throws KeyspaceFailure, InterruptedException {
        // If a key has a directory's name, the writes below it fail.
        if (!(past instanceof Tree.File file) || !(cluster.read(key, false) instanceof Result.Done(Node now))) {
            return new Attempt(KeyOutcome.EXISTS, null);
        }
        KeyOutcome outcome = present(past, now);
        boolean own =
                repeated && outcome.equals(KeyOutcome.EXISTS) && file.value().equals(now.value());
        return new Attempt(own ? KeyOutcome.RESTORED : outcome, null);
    }

    private static KeyOutcome present(Tree past, Node now) {
        if (past instanceof Tree.Directory) {
            return now.dir() ? KeyOutcome.EXISTS : OTHER_KIND;
        }
        if (now.dir()) {
            return KeyOutcome.skipped("a directory of that name exists");
        }
        return now.modifiedIndex() == past.modifiedIndex() ? KeyOutcome.UNCHANGED : KeyOutcome.EXISTS;
    }

    private static KeyOutcome explain(Result.Refused refused) {
        if (refused.is(ErrorCode.NOT_A_DIRECTORY)) {
            return BLOCKED;
        }
        return KeyOutcome.failed(refused.text()
                + (refused.is(ErrorCode.UNAUTHORIZED) ? "; give --user or --v2-user with permission for it" : ""));
    }

    /// Reports the oldest writes until no more than this number is left.
    private void awaitUntil(int left) throws KeyspaceFailure, InterruptedException {
        while (pending.size() > left) {
            try {
                KeyOutcome outcome = pending.element().outcome.get();
                report.add(2, pending.remove().key.path(), false, outcome);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof KeyspaceFailure failure) {
                    throw failure;
                }
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw new IllegalStateException(e.getCause());
            }
        }
    }

    private long secondsUntil(Instant end) {
        return Duration.between(cluster.now(), end).toSeconds();
    }

    private static @Nullable Instant earlier(@Nullable Instant one, @Nullable Instant other) {
        return one == null || (other != null && other.isBefore(one)) ? other : one;
    }
}
