package io.muster.etcdctl.v3;

import static io.muster.etcdctl.v3.V3Command.group;
import static io.muster.etcdctl.v3.V3Command.leaf;

import io.muster.client.ExitCode;
import io.muster.common.flags.Flag;
import io.muster.etcdctl.v3.Printer.Format;
import java.util.List;

/// The table of the commands that need only the v3 API. Its actions are lambdas, because a method reference would
/// load the class of every command, and with it protobuf.
public final class StandardCommands {
    static final Flag PROMPT =
            Flag.toggle("interactive", "prompt for each part").withLetter("i");
    static final Flag PHYSICAL = Flag.toggle("physical", "wait until the old revisions are removed");
    static final Flag INTERACTIVE = Flag.toggle("interactive", "read watch and progress commands from stdin")
            .withLetter("i");
    static final Flag START_REV = Flag.number("rev", "first revision to print; 0 for the next one");
    static final Flag PROGRESS = Flag.toggle("progress-notify", "print the periodic progress notifications");
    static final Flag KEYS = Flag.toggle("keys", "list the attached keys");
    static final Flag ONCE = Flag.toggle("once", "renew once and exit");
    static final Flag PEER_URLS = Flag.text("peer-urls", "comma-separated peer URLs");
    static final Flag LEARNER = Flag.toggle("learner", "add a member that does not vote");
    static final Flag CLUSTER = Flag.toggle("cluster", "use the client URLs of all members");
    static final Flag HASH_REV = Flag.number("rev", "last revision to hash; 0 for the current one");
    static final Flag DATA_DIR = Flag.text("data-dir", "defragment this stopped member's data directory instead");
    static final Flag TTL =
            Flag.number("ttl", "TTL of the lock's lease in seconds").withDefault("10");
    static final Flag LISTEN =
            Flag.toggle("listen", "print each leader instead of campaigning").withLetter("l");
    static final Flag ASK_PASSWORD = Flag.toggle("interactive", "if false, read the password once from stdin")
            .withDefault("true");
    static final Flag NEW_PASSWORD = Flag.text("new-user-password", "the password; the name may then contain a colon");
    static final Flag NO_PASSWORD = Flag.toggle("no-password", "the user logs in only with a client certificate");
    static final Flag DETAIL = Flag.toggle("detail", "also print the permissions of each role");

    static final List<Flag> WATCH_FLAGS = List.of(KvFlags.PREFIX, START_REV, KvFlags.PREV_KV, PROGRESS, INTERACTIVE);

    private static final List<Flag> NONE = List.of();
    private static final List<Flag> RANGE = List.of(KvFlags.PREFIX, KvFlags.FROM_KEY);
    private static final Format[] TABULAR = {Format.SIMPLE, Format.JSON, Format.TABLE, Format.FIELDS};

    private StandardCommands() {}

    /// The commands in the order of the help text.
    public static List<V3Command> all() {
        return List.of(
                leaf(
                        "get",
                        "print a key or a range of keys",
                        "<key> [range_end]",
                        KvFlags.GET,
                        run -> KvCommands.get(run)),
                leaf(
                        "put",
                        "write a key; without a value, read it from stdin",
                        "<key> [value]",
                        KvFlags.PUT,
                        run -> KvCommands.put(run)),
                leaf(
                        "del",
                        "delete a key or a range of keys",
                        "<key> [range_end]",
                        KvFlags.DEL,
                        run -> KvCommands.del(run)),
                leaf(
                        "txn",
                        "run a transaction from stdin: comparisons, success and failure requests, each ended by an empty line",
                        "",
                        List.of(PROMPT),
                        run -> KvCommands.txn(run)),
                leaf(
                        "watch",
                        "print changes, and run a program for each; sets ETCD_WATCH_{REVISION,EVENT_TYPE,KEY,VALUE}",
                        "[key] [range_end] [-- program [arguments...]]",
                        WATCH_FLAGS,
                        run -> WatchCommand.watch(run)),
                leaf(
                                "compaction",
                                "discard the history before a revision",
                                "<revision>",
                                List.of(PHYSICAL),
                                run -> KvCommands.compaction(run))
                        .printingText(),
                lease(),
                leaf(
                        "lock",
                        "hold a lock until interrupted, or while a program runs; sets ETCD_LOCK_{KEY,REV}",
                        "<name> [-- program [arguments...]]",
                        List.of(TTL),
                        run -> LockCommands.lock(run)),
                leaf(
                        "elect",
                        "campaign in an election, or observe it",
                        "<name> [proposal]",
                        List.of(LISTEN),
                        run -> LockCommands.elect(run)),
                member(),
                leaf(
                        "move-leader",
                        "transfer leadership; an endpoint must be the leader",
                        "<id>",
                        NONE,
                        run -> MembershipCommands.moveLeader(run)),
                endpoint(),
                group(
                        "alarm",
                        "list and disarm alarms",
                        leaf("list", "list the active alarms", "", NONE, run -> AlarmCommands.list(run)),
                        leaf("disarm", "disarm all alarms", "", NONE, run -> AlarmCommands.disarm(run))),
                leaf(
                                "defrag",
                                "free unused disk space on the endpoints",
                                "",
                                List.of(CLUSTER, DATA_DIR),
                                run -> EndpointCommands.defrag(run))
                        .printingText(),
                user(),
                role(),
                group(
                        "auth",
                        "enable and disable authentication",
                        leaf(
                                        "enable",
                                        "enable authentication; the user root must exist",
                                        "",
                                        NONE,
                                        run -> UserCommands.enableAuth(run))
                                .printingText(),
                        leaf("disable", "disable authentication", "", NONE, run -> UserCommands.disableAuth(run))
                                .printingText(),
                        leaf(
                                "status",
                                "print whether authentication is enabled",
                                "",
                                NONE,
                                run -> UserCommands.authStatus(run))),
                ToolCommands.mirror(),
                ToolCommands.check(),
                ToolCommands.downgrade(),
                ToolCommands.options(),
                version("etcdctl"));
    }

    private static V3Command lease() {
        return group(
                "lease",
                "grant, renew and revoke leases",
                leaf("grant", "create a lease", "<ttl>", NONE, run -> LeaseCommands.grant(run)),
                leaf("revoke", "revoke a lease and delete its keys", "<id>", NONE, run -> LeaseCommands.revoke(run)),
                leaf(
                        "timetolive",
                        "print the remaining TTL of a lease",
                        "<id>",
                        List.of(KEYS),
                        run -> LeaseCommands.timeToLive(run)),
                leaf("list", "list the leases", "", NONE, run -> LeaseCommands.list(run)),
                leaf(
                        "keep-alive",
                        "renew a lease until interrupted",
                        "<id>",
                        List.of(ONCE),
                        run -> LeaseCommands.keepAlive(run)));
    }

    private static V3Command member() {
        return group(
                "member",
                "list, add, promote, update and remove members",
                leaf("list", "list the members", "", List.of(KvFlags.CONSISTENCY), run -> MembershipCommands.list(run))
                        .printing(Format.values()),
                leaf("add", "add a member", "<name>", List.of(PEER_URLS, LEARNER), run -> MembershipCommands.add(run)),
                leaf("promote", "make a learner a voting member", "<id>", NONE, run -> MembershipCommands.promote(run)),
                leaf(
                        "update",
                        "update the peer URLs of a member",
                        "<id>",
                        List.of(PEER_URLS),
                        run -> MembershipCommands.update(run)),
                leaf("remove", "remove a member", "<id>", NONE, run -> MembershipCommands.remove(run)));
    }

    private static V3Command endpoint() {
        return group(
                "endpoint",
                "check each endpoint",
                leaf(
                                "health",
                                "check that the endpoints have a quorum and no alarm",
                                "",
                                List.of(CLUSTER),
                                run -> EndpointCommands.health(run))
                        .printing(TABULAR),
                leaf(
                                "status",
                                "print the ID, version, size, role and Raft index of the endpoints",
                                "",
                                List.of(CLUSTER),
                                run -> EndpointCommands.status(run))
                        .printing(TABULAR),
                leaf(
                                "hashkv",
                                "print a hash of each endpoint's key history",
                                "",
                                List.of(CLUSTER, HASH_REV),
                                run -> EndpointCommands.hashKv(run))
                        .printing(TABULAR));
    }

    private static V3Command user() {
        return group(
                "user",
                "manage users",
                leaf(
                        "add",
                        "add a user",
                        "<name>[:password]",
                        List.of(ASK_PASSWORD, NEW_PASSWORD, NO_PASSWORD),
                        run -> UserCommands.add(run)),
                leaf("delete", "delete a user", "<name>", NONE, run -> UserCommands.delete(run)),
                leaf("get", "print a user's roles", "<name>", List.of(DETAIL), run -> UserCommands.get(run)),
                leaf("list", "list the users", "", NONE, run -> UserCommands.list(run)),
                leaf("passwd", "change a password", "<name>", List.of(ASK_PASSWORD), run -> UserCommands.passwd(run)),
                leaf("grant-role", "grant a role to a user", "<name> <role>", NONE, run -> UserCommands.grantRole(run)),
                leaf(
                        "revoke-role",
                        "revoke a role from a user",
                        "<name> <role>",
                        NONE,
                        run -> UserCommands.revokeRole(run)));
    }

    private static V3Command role() {
        return group(
                "role",
                "manage roles",
                leaf("add", "add a role", "<name>", NONE, run -> RoleCommands.add(run)),
                leaf("delete", "delete a role", "<name>", NONE, run -> RoleCommands.delete(run)),
                leaf("get", "print a role's permissions", "<name>", NONE, run -> RoleCommands.get(run)),
                leaf("list", "list the roles", "", NONE, run -> RoleCommands.list(run)),
                leaf(
                        "grant-permission",
                        "grant read, write or readwrite on a key or a range",
                        "<name> <permission> <key> [range_end]",
                        RANGE,
                        run -> RoleCommands.grant(run)),
                leaf(
                        "revoke-permission",
                        "revoke the permission on a key or a range",
                        "<name> <key> [range_end]",
                        RANGE,
                        run -> RoleCommands.revoke(run)));
    }

    // The version whose options and output these commands have.
    /// The command `version` of a program.
    public static V3Command version(String program) {
        return leaf("version", "print the version", "", NONE, run -> version(program, run))
                .printingText();
    }

    private static ExitCode version(String program, Invocation run) {
        run.printer().line(program + " version: 3.5.30\nAPI version: 3.5");
        return ExitCode.OK;
    }
}
