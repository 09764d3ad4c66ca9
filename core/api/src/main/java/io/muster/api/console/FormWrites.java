package io.muster.api.console;

import io.muster.api.clients.RequestTrail;
import io.muster.http.server.Limit;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.reserved.ReservedAccess;
import io.muster.traffic.audit.KeyUse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes what a form asks for. Every change names the state that its visitor has seen, so that nobody replaces what
/// somebody else has written since.
///
/// @param pending the limit of writes that wait
record FormWrites(Limit pending) {
    private static final int SECONDS_DIGITS_MAX = 10;

    /// Waits for the members.
    ///
    /// @param page the key on whose page the form is
    FormAnswer carryOut(
            Key page, PageFields form, Visitor visitor, Function<Key, Keyspace> keyspace, RequestTrail trail) {
        Key key = page;
        String action = form.get("action");
        if (action.equals("create")) {
            if (form.get("name").isEmpty()) {
                return refused(400, "A key name is required.");
            }
            key = page.child(form.asWritten("name"));
        }
        trail.concerns(action.equals("delete") || action.equals("remove") ? KeyUse.DELETE : KeyUse.PUT, key, false);
        Optional<String> excess = KeyLink.excess(key);
        if (excess.isPresent()) {
            return refused(400, excess.get());
        }
        Optional<Key> closed = visitor.reserved().barsWrite(key, false);
        if (closed.isPresent()) {
            return refused(403, ReservedAccess.refusal(closed.get()) + ".");
        }
        if (!visitor.mayWrite(key)) {
            return refused(403, "You do not have write permission for " + KeyLink.shown(key.path()) + ".");
        }
        String ttl = form.get("ttl");
        if (!ttl.isEmpty()
                && (!ttl.matches("[0-9]+") || ttl.length() > SECONDS_DIGITS_MAX || Long.parseLong(ttl) < 1)) {
            return refused(400, "“" + ttl + "” is not a valid TTL. Enter a number of seconds, or leave it empty.");
        }
        KeyCommand command = command(action, key, form, ttl.isEmpty() ? null : Duration.ofSeconds(Long.parseLong(ttl)));
        if (command == null) {
            return refused(400, "“" + action + "” is not a supported form action.");
        }
        if (!isRemoval(command) && !form.values().containsKey("value")) {
            return refused(400, "The value is missing or not URL-encoded. Nothing was saved.");
        }
        if (!pending.enter()) {
            return refused(503, "This member has too many pending writes. Try again.");
        }
        try {
            return switch (trail.submit(keyspace.apply(key), command).join()) {
                case Event _ -> new FormAnswer.Done(KeyLink.address(isRemoval(command) ? key.parent() : key));
                case Failure failure -> refused(failure, key, isRemoval(command));
            };
        } finally {
            pending.leave();
        }
    }

    private static @Nullable KeyCommand command(String action, Key key, PageFields form, @Nullable Duration ttl) {
        String sent = form.asWritten("value").replace("\r\n", "\n");
        String value = form.get("crlf").isEmpty() ? sent : sent.replace("\n", "\r\n");
        long index = form.index("index");
        return switch (action) {
            case "create" -> new Command.Create(key, false, value, ttl);
            case "save" ->
                index == 0
                        ? new Command.Create(key, false, value, ttl)
                        : new Command.CompareAndSwap(key, value, ttl, new Condition("", index), false);
            case "delete" -> index == 0 ? null : new Command.CompareAndDelete(key, new Condition("", index));
            case "remove" -> new Command.Delete(key, true, false);
            default -> null;
        };
    }

    private static boolean isRemoval(KeyCommand command) {
        return command instanceof Command.Delete || command instanceof Command.CompareAndDelete;
    }

    private static FormAnswer refused(Failure failure, Key key, boolean isRemoval) {
        String name = KeyLink.shown(key.path());
        return switch (failure.code()) {
            case COMPARE_FAILED ->
                refused(
                        409,
                        "Another client modified this key. Its current value is shown above. "
                                + (isRemoval ? "Delete again to confirm." : "Save again to overwrite it."));
            case KEY_NOT_FOUND -> refused(409, "This key no longer exists. Save again to recreate it.");
            case KEY_EXISTS -> refused(409, name + " already exists. Open it to edit it.");
            case NOT_A_FILE -> refused(409, name + " is a directory.");
            case NOT_A_DIRECTORY -> refused(409, failure.cause() + " is not a directory and cannot contain keys.");
            case DIRECTORY_NOT_EMPTY -> refused(409, name + " is not empty. Delete its contents first.");
            case RAFT_INTERNAL ->
                refused(
                        503,
                        "The write was not confirmed (" + failure.cause()
                                + "). It may still have been applied. Check the key before retrying.");
            default -> refused(400, failure.code().message() + ": " + failure.cause());
        };
    }

    private static FormAnswer.Refused refused(int status, String reason) {
        return new FormAnswer.Refused(status, reason);
    }
}
