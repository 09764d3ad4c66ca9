package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The table of all commands, in the order of the help text.
final class VerbTable {
    private static final Flag TTL = Flag.number("ttl", "TTL in seconds; 0 never expires");
    private static final Flag SORT = Flag.toggle("sort", "sort the result by key");
    private static final Flag QUORUM = Flag.toggle("quorum", "quorum read, which sees every acknowledged write")
            .withLetter("q");
    private static final Flag CONSISTENT = Flag.toggle("consistent", "earlier name of --quorum");
    private static final Flag RECURSIVE =
            Flag.toggle("recursive", "include all keys under the directory").withLetter("r");
    private static final Flag SLASHES = Flag.toggle("p", "append a slash to directory names");
    private static final Flag IN_ORDER = Flag.toggle("in-order", "create an in-order key in the directory <key>");
    private static final Flag DIR = Flag.toggle("dir", "also allow removing an empty directory");
    private static final Flag SWAP_WITH_VALUE = Flag.text("swap-with-value", "set only if the current value matches");
    private static final Flag SWAP_WITH_INDEX = Flag.number("swap-with-index", "set only if modifiedIndex matches");
    private static final Flag WITH_VALUE = Flag.text("with-value", "remove only if the current value matches");
    private static final Flag WITH_INDEX = Flag.number("with-index", "remove only if modifiedIndex matches");
    private static final Flag AFTER_INDEX = Flag.number("after-index", "watch for events after this index");
    private static final Flag FOREVER =
            Flag.toggle("forever", "keep watching until interrupted").withLetter("f");
    private static final Flag CURSOR_FILE =
            Flag.text("cursor-file", "file that records the last event, to resume the watch without gaps");
    private static final Flag TREE = Flag.toggle("tree", "print the directory recursively as a tree");
    /// The flags that 2.3.8 lacks in the verbs that it has.
    static final List<Flag> ADDED_FLAGS = List.of(CONSISTENT, CURSOR_FILE, TREE);

    private static final Flag CHECK_FOREVER =
            Flag.toggle("forever", "repeat every 10 seconds until interrupted").withLetter("f");

    static final List<Verb> ALL = List.of(
            FileVerbs.BACKUP,
            new Verb.Leaf(
                    "cluster-health",
                    "check the health of every member",
                    "",
                    List.of(CHECK_FOREVER),
                    VerbTable::health),
            new Verb.Leaf(
                    "mk", "create a key; fail if it exists", "<key> <value>", List.of(IN_ORDER, TTL), VerbTable::mk),
            new Verb.Leaf(
                    "mkdir", "create a directory; fail if it already exists", "<key>", List.of(TTL), VerbTable::mkdir),
            new Verb.Leaf(
                    "rm",
                    "remove a key or a directory",
                    "<key>",
                    List.of(DIR, RECURSIVE, WITH_VALUE, WITH_INDEX),
                    VerbTable::rm),
            new Verb.Leaf("rmdir", "remove an empty directory or a key", "<key>", List.of(), VerbTable::rmdir),
            new Verb.Leaf(
                    "get", "print the value of a key", "<key>", List.of(SORT, QUORUM, CONSISTENT), VerbTable::get),
            new Verb.Leaf(
                    "ls",
                    "list a directory (default /)",
                    "[key]",
                    List.of(SORT, RECURSIVE, SLASHES, QUORUM, CONSISTENT, TREE),
                    VerbTable::ls),
            new Verb.Leaf(
                    "set",
                    "set the value of a new or existing key",
                    "<key> <value>",
                    List.of(TTL, SWAP_WITH_VALUE, SWAP_WITH_INDEX),
                    VerbTable::set),
            new Verb.Leaf("setdir", "create a directory, replacing any key", "<key>", List.of(TTL), VerbTable::setdir),
            new Verb.Leaf(
                    "update", "update the value of an existing key", "<key> <value>", List.of(TTL), VerbTable::update),
            new Verb.Leaf("updatedir", "update the TTL of a directory", "<key>", List.of(TTL), VerbTable::updatedir),
            new Verb.Leaf(
                    "watch",
                    "watch a key and print the next change",
                    "<key>",
                    List.of(FOREVER, AFTER_INDEX, RECURSIVE, CURSOR_FILE),
                    VerbTable::watch),
            new Verb.Leaf(
                    "exec-watch",
                    "run a program serially for each change; sets ETCD_WATCH_{ACTION,KEY,VALUE,MODIFIED_INDEX}",
                    "<key> -- <program> [arguments...]",
                    List.of(AFTER_INDEX, RECURSIVE, CURSOR_FILE),
                    VerbTable::execWatch),
            HoldVerbs.LOCK,
            HoldVerbs.ELECT,
            RegisterVerb.REGISTER,
            QueueVerbs.QUEUE,
            new Verb.Group(
                    "member",
                    "list, add, remove and update members",
                    List.of(
                            new Verb.Leaf("list", "list the members", "", List.of(), VerbTable::listMembers),
                            new Verb.Leaf(
                                    "add", "add a new member", "<name> <peerURL>", List.of(), VerbTable::addMember),
                            new Verb.Leaf("remove", "remove a member", "<id>", List.of(), VerbTable::removeMember),
                            new Verb.Leaf(
                                    "update",
                                    "update the peer URLs of a member",
                                    "<id> <peerURL,...>",
                                    List.of(),
                                    VerbTable::updateMember))),
            FileVerbs.EXPORT,
            FileVerbs.IMPORT,
            FollowVerb.FOLLOW,
            RecoveryVerbs.DOCTOR,
            RecoveryVerbs.CONFIRM_NEW,
            RecoveryVerbs.RECOVER,
            RecoveryVerbs.READDRESS,
            RecoveryVerbs.REVERT,
            AccessVerbs.USER,
            AccessVerbs.ROLE,
            AccessVerbs.AUTH,
            new Verb.Leaf(
                    "completion",
                    "print a shell completion script for commands, options and keys",
                    "<bash or zsh>",
                    List.of(),
                    VerbTable::completion));

    private VerbTable() {}

    private static Subcommand get(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Get(new Read(key(line), false, line.isSet(SORT), consistency(line)));
    }

    private static Subcommand ls(Arguments line, Terminal terminal) {
        Key key = line.words().isEmpty() ? Key.ROOT : Key.of(line.words().getFirst());
        boolean tree = line.isSet(TREE);
        Read read = new Read(key, tree || line.isSet(RECURSIVE), tree || line.isSet(SORT), consistency(line));
        return new Subcommand.Ls(read, line.isSet(SLASHES), tree);
    }

    private static Subcommand set(Arguments line, Terminal terminal) throws CommandFailure {
        Key key = key(line);
        String value = value(line, terminal);
        Condition condition = new Condition(line.text(SWAP_WITH_VALUE), line.number(SWAP_WITH_INDEX));
        return new Subcommand.Change(
                isAny(condition)
                        ? new Command.Set(key, false, value, ttl(line), false)
                        : new Command.CompareAndSwap(key, value, ttl(line), condition, false));
    }

    private static Subcommand setdir(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Change(new Command.Set(key(line), true, "", ttl(line), false));
    }

    private static Subcommand mk(Arguments line, Terminal terminal) throws CommandFailure {
        Key key = key(line);
        String value = value(line, terminal);
        return new Subcommand.Change(
                line.isSet(IN_ORDER)
                        ? new Command.CreateInOrder(key, false, value, ttl(line))
                        : new Command.Create(key, false, value, ttl(line)));
    }

    private static Subcommand mkdir(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Change(new Command.Create(key(line), true, "", ttl(line)));
    }

    private static Subcommand update(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Change(new Command.Update(key(line), false, value(line, terminal), ttl(line), false));
    }

    private static Subcommand updatedir(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Change(new Command.Update(key(line), true, "", ttl(line), false));
    }

    private static Subcommand rm(Arguments line, Terminal terminal) throws CommandFailure {
        Condition condition = new Condition(line.text(WITH_VALUE), line.number(WITH_INDEX));
        return new Subcommand.Change(
                isAny(condition)
                        ? new Command.Delete(key(line), line.isSet(DIR), line.isSet(RECURSIVE))
                        : new Command.CompareAndDelete(key(line), condition));
    }

    private static Subcommand rmdir(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Change(new Command.Delete(key(line), true, false));
    }

    private static Subcommand watch(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Watch(follow(line, line.isSet(FOREVER)), cursor(line));
    }

    // 2.3.8 skips one event more here than in `watch`. This version treats the option alike in both.
    private static Subcommand execWatch(Arguments line, Terminal terminal) throws CommandFailure {
        List<String> words = line.words();
        if (words.size() < 2) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "key and command to exec required");
        }
        return new Subcommand.ExecWatch(follow(line, true), cursor(line), List.copyOf(words.subList(1, words.size())));
    }

    private static Subcommand health(Arguments line, Terminal terminal) {
        return new Subcommand.CheckHealth(line.isSet(CHECK_FOREVER));
    }

    private static Subcommand listMembers(Arguments line, Terminal terminal) throws CommandFailure {
        refuseWords(line);
        return new Subcommand.ListMembers();
    }

    static void refuseWords(Arguments line) throws CommandFailure {
        if (!line.words().isEmpty()) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "No arguments accepted");
        }
    }

    private static Subcommand addMember(Arguments line, Terminal terminal) throws CommandFailure {
        if (line.words().size() != 2) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Provide a name and a single member peerURL");
        }
        return new Subcommand.AddMember(line.words().get(0), line.words().get(1));
    }

    private static Subcommand removeMember(Arguments line, Terminal terminal) throws CommandFailure {
        if (line.words().size() != 1) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Provide a single member ID");
        }
        return new Subcommand.RemoveMember(line.words().getFirst());
    }

    private static Subcommand updateMember(Arguments line, Terminal terminal) throws CommandFailure {
        if (line.words().size() != 2) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "Provide an ID and a list of comma separated peerURL (0xabcd http://example.com,http://example1.com)");
        }
        return new Subcommand.UpdateMember(
                line.words().get(0), List.of(line.words().get(1).split(",", -1)));
    }

    private static Subcommand completion(Arguments line, Terminal terminal) throws CommandFailure {
        if (line.words().size() != 1) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Provide a shell: bash or zsh");
        }
        return new Subcommand.Complete(line.words().getFirst());
    }

    private static Key key(Arguments line) throws CommandFailure {
        if (line.words().isEmpty()) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "key required");
        }
        return Key.of(line.words().getFirst());
    }

    static String value(Arguments line, Terminal terminal) throws CommandFailure {
        return value(line, terminal, false);
    }

    /// @param exact whether to refuse input that the v2 API would return changed
    static String value(Arguments line, Terminal terminal, boolean exact) throws CommandFailure {
        if (line.words().size() > 1) {
            return line.words().get(1);
        }
        try {
            String piped = exact ? terminal.readText() : terminal.readAll();
            if (!piped.isEmpty()) {
                return piped;
            }
        } catch (IOException e) {
            throw CommandFailure.error(
                    ExitCode.BAD_ARGUMENTS, "cannot read the value from standard input: " + e.getMessage());
        }
        throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "value required");
    }

    private static @Nullable Duration ttl(Arguments line) {
        long seconds = line.number(TTL);
        return seconds > 0 ? Duration.ofSeconds(seconds) : null;
    }

    private static WatchRequest follow(Arguments line, boolean stream) throws CommandFailure {
        long after = line.number(AFTER_INDEX);
        return new WatchRequest(key(line), line.isSet(RECURSIVE), stream, after == 0 ? 0 : after + 1);
    }

    private static @Nullable WatchCursor cursor(Arguments line) throws CommandFailure {
        String file = line.text(CURSOR_FILE);
        return file.isEmpty() ? null : new WatchCursor(Path.of(file), key(line));
    }

    private static Read.Consistency consistency(Arguments line) {
        return line.isSet(QUORUM) || line.isSet(CONSISTENT) ? Read.Consistency.LINEARIZABLE : Read.Consistency.LOCAL;
    }

    private static boolean isAny(Condition condition) {
        return condition.prevValue().isEmpty() && condition.prevIndex() == 0;
    }
}
