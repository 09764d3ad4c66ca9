package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.keyspace.Key;
import java.util.List;

/// The verbs for access control.
final class AccessVerbs {
    private static final Flag ROLES = Flag.list("roles", "comma-separated role names");
    private static final Flag PATH = Flag.text("path", "key, or key prefix such as /a/*");
    private static final Flag READ = Flag.toggle("read", "read permission");
    private static final Flag WRITE = Flag.toggle("write", "write permission");
    private static final Flag READWRITE = Flag.toggle("readwrite", "read and write permission");
    private static final List<Flag> PERMISSIONS = List.of(PATH, READ, WRITE, READWRITE);

    static final Verb USER = new Verb.Group(
            "user",
            "manage users",
            List.of(
                    new Verb.Leaf("add", "add a user", "<name>[:password]", List.of(), AccessVerbs::addUser),
                    new Verb.Leaf("get", "show a user's roles", "<name>", List.of(), AccessVerbs::showUser),
                    new Verb.Leaf("list", "list all users", "", List.of(), AccessVerbs::listUsers),
                    new Verb.Leaf("remove", "remove a user", "<name>", List.of(), AccessVerbs::removeUser),
                    new Verb.Leaf("grant", "grant roles to a user", "<name>", List.of(ROLES), AccessVerbs::grantRoles),
                    new Verb.Leaf(
                            "revoke", "revoke roles from a user", "<name>", List.of(ROLES), AccessVerbs::revokeRoles),
                    new Verb.Leaf("passwd", "change a password", "<name>", List.of(), AccessVerbs::changePassword)));

    static final Verb ROLE = new Verb.Group(
            "role",
            "manage roles and their permissions",
            List.of(
                    new Verb.Leaf("add", "add a role", "<name>", List.of(), AccessVerbs::addRole),
                    new Verb.Leaf("get", "show the permissions of a role", "<name>", List.of(), AccessVerbs::showRole),
                    new Verb.Leaf("list", "list all roles", "", List.of(), AccessVerbs::listRoles),
                    new Verb.Leaf("remove", "remove a role", "<name>", List.of(), AccessVerbs::removeRole),
                    new Verb.Leaf(
                            "grant", "grant a permission to a role", "<name>", PERMISSIONS, AccessVerbs::grantPath),
                    new Verb.Leaf(
                            "revoke",
                            "revoke a permission from a role",
                            "<name>",
                            PERMISSIONS,
                            AccessVerbs::revokePath)));

    static final Verb AUTH = new Verb.Group(
            "auth",
            "enable or disable authentication",
            List.of(
                    new Verb.Leaf("enable", "enable authentication", "", List.of(), AccessVerbs::enable),
                    new Verb.Leaf("disable", "disable authentication", "", List.of(), AccessVerbs::disable)));

    private AccessVerbs() {}

    private static Subcommand listUsers(Arguments line, Terminal terminal) throws CommandFailure {
        VerbTable.refuseWords(line);
        return new AccessSubcommand.ListUsers();
    }

    private static Subcommand showUser(Arguments line, Terminal terminal) throws CommandFailure {
        return new AccessSubcommand.ShowUser(user(line));
    }

    private static Subcommand addUser(Arguments line, Terminal terminal) throws CommandFailure {
        return new AccessSubcommand.AddUser(user(line));
    }

    private static Subcommand removeUser(Arguments line, Terminal terminal) throws CommandFailure {
        return new AccessSubcommand.RemoveUser(user(line));
    }

    private static Subcommand grantRoles(Arguments line, Terminal terminal) throws CommandFailure {
        return changeRoles(line, "grant");
    }

    private static Subcommand revokeRoles(Arguments line, Terminal terminal) throws CommandFailure {
        return changeRoles(line, "revoke");
    }

    private static Subcommand changeRoles(Arguments line, String word) throws CommandFailure {
        String name = user(line);
        if (line.text(ROLES).isEmpty()) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "No roles specified; please use `--roles`");
        }
        return new AccessSubcommand.ChangeRoles(
                name, word, List.of(line.text(ROLES).split(",", -1)));
    }

    private static Subcommand changePassword(Arguments line, Terminal terminal) throws CommandFailure {
        return new AccessSubcommand.ChangePassword(user(line));
    }

    private static Subcommand listRoles(Arguments line, Terminal terminal) throws CommandFailure {
        VerbTable.refuseWords(line);
        return new AccessSubcommand.ListRoles();
    }

    private static Subcommand showRole(Arguments line, Terminal terminal) throws CommandFailure {
        return new AccessSubcommand.ShowRole(role(line));
    }

    private static Subcommand addRole(Arguments line, Terminal terminal) throws CommandFailure {
        return new AccessSubcommand.AddRole(role(line));
    }

    private static Subcommand removeRole(Arguments line, Terminal terminal) throws CommandFailure {
        return new AccessSubcommand.RemoveRole(role(line));
    }

    private static Subcommand grantPath(Arguments line, Terminal terminal) throws CommandFailure {
        return changePermissions(line, "grant");
    }

    private static Subcommand revokePath(Arguments line, Terminal terminal) throws CommandFailure {
        return changePermissions(line, "revoke");
    }

    private static Subcommand changePermissions(Arguments line, String word) throws CommandFailure {
        String path = line.text(PATH);
        if (path.isEmpty()) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "No path specified; please use `--path`");
        }
        String canonical = canonical(path);
        if (!path.equals(canonical)) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS, "Not canonical path; please use `--path=" + canonical + "`");
        }
        int kinds = (line.isSet(READ) ? 1 : 0) + (line.isSet(WRITE) ? 1 : 0) + (line.isSet(READWRITE) ? 1 : 0);
        if (kinds != 1) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS, "Please specify exactly one of --read, --write or --readwrite");
        }
        return new AccessSubcommand.ChangePermissions(
                role(line),
                word,
                line.isSet(WRITE) ? List.of() : List.of(path),
                line.isSet(READ) ? List.of() : List.of(path));
    }

    // Any other spelling matches no key. A final slash is part of the pattern.
    private static String canonical(String path) {
        String key = Key.of(path).path();
        return path.endsWith("/") && !key.endsWith("/") ? key + "/" : key;
    }

    private static Subcommand enable(Arguments line, Terminal terminal) throws CommandFailure {
        VerbTable.refuseWords(line);
        return new AccessSubcommand.Switch(true);
    }

    private static Subcommand disable(Arguments line, Terminal terminal) throws CommandFailure {
        VerbTable.refuseWords(line);
        return new AccessSubcommand.Switch(false);
    }

    private static String user(Arguments line) throws CommandFailure {
        return only(line, "Please provide a username");
    }

    private static String role(Arguments line) throws CommandFailure {
        return only(line, "Please provide a role name");
    }

    private static String only(Arguments line, String otherwise) throws CommandFailure {
        if (line.words().size() != 1) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, otherwise);
        }
        return line.words().getFirst();
    }
}
