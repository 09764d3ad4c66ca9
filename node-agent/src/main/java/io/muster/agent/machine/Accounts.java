package io.muster.agent.machine;

import io.muster.agent.machine.AccountFile.Line;
import io.muster.cloudconfig.CloudConfig.User;
import io.muster.cloudconfig.schema.CoreosAccounts;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// The accounts of a system below a folder: /etc/passwd, /etc/group and /etc/shadow.
///
/// A folder without these files has the users root and core. Other accounts of CoreOS are created when user-data
/// needs them.
final class Accounts {
    private static final String INITIAL_PASSWD =
            "root:x:0:0:root:/root:/bin/bash\ncore:x:500:500:CoreOS Admin:/home/core:/bin/bash\n";
    private static final String INITIAL_GROUP = "root:x:0:root\ncore:x:500:\n";
    private static final int FIRST_SYSTEM_ID = 201;
    private static final int FIRST_USER_ID = 1000;
    private static final int USERS_GROUP = 100;

    private final Root root;
    private final AccountFile users;
    private final AccountFile groups;
    private final AccountFile passwords;

    Accounts(Root root) {
        this.root = root;
        this.users = new AccountFile(root, "/etc/passwd", INITIAL_PASSWD, 0644, 7);
        this.groups = new AccountFile(root, "/etc/group", INITIAL_GROUP, 0644, 4);
        this.passwords = new AccountFile(root, "/etc/shadow", "", 0600, 2);
    }

    Set<String> names() throws IOException {
        return users.lines().stream().filter(users::isAccount).map(Line::name).collect(Collectors.toSet());
    }

    /// Whether the group exists or would be created on demand.
    boolean hasGroup(String group) throws IOException {
        return CoreosAccounts.group(group).isPresent() || groups.find(group).isPresent();
    }

    /// Whether the user exists or would be created on demand.
    boolean hasUser(String user) throws IOException {
        return CoreosAccounts.user(user).isPresent() || users.find(user).isPresent();
    }

    List<String> groupsOf(String user) throws IOException, StepFailed {
        String gid = String.valueOf(ownership(user).gid());
        return groups.lines().stream()
                .filter(groups::isAccount)
                .filter(line -> line.fields().get(2).equals(gid)
                        || List.of(line.fields().get(3).split(",", -1)).contains(user))
                .map(Line::name)
                .toList();
    }

    Optional<String> home(String user) throws IOException {
        return users.find(user).map(line -> line.fields().get(5)).or(() -> CoreosAccounts.user(user)
                .map(CoreosAccounts.User::home));
    }

    /// Whether a home folder exists. A folder without account files stands for a CoreOS, where it does.
    boolean hasHome(String home) throws IOException {
        return root.isFolder(home) || hasNoAccounts();
    }

    private boolean hasNoAccounts() throws IOException {
        return root.read(users.path()).isEmpty();
    }

    Ownership ownership(String user) throws IOException, StepFailed {
        Line line = user(user);
        return new Ownership(line.number(2), line.number(3));
    }

    /// Parses an owner like chown(1): `user`, `user:group`, `:group` or `user:`, with names or numbers.
    Ownership parse(String owner) throws IOException, StepFailed {
        int colon = owner.indexOf(':');
        String user = colon < 0 ? owner : owner.substring(0, colon);
        String group = colon < 0 ? "" : owner.substring(colon + 1);
        int uid = user.isEmpty()
                ? 0
                : isNumber(user) ? Integer.parseInt(user) : ownership(user).uid();
        if (!group.isEmpty()) {
            return new Ownership(uid, groupId(group));
        }
        return new Ownership(uid, colon > 0 && !isNumber(user) ? ownership(user).gid() : 0);
    }

    /// Adds a user like useradd(8).
    void add(User user) throws IOException, StepFailed {
        if (user.name().contains(":")
                || user.name().contains("\n")
                || user.name().contains("/")) {
            throw new StepFailed("user name '%s' has an invalid character".formatted(user.name()));
        }
        for (String group : user.groups()) {
            groupId(group);
        }
        int firstId = user.system() ? FIRST_SYSTEM_ID : FIRST_USER_ID;
        int uid = users.freeId(firstId);
        int gid = USERS_GROUP;
        if (user.primaryGroup() != null) {
            gid = groupId(user.primaryGroup());
        }
        List<Line> joined = groups.lines();
        if (user.primaryGroup() == null && !user.noUserGroup()) {
            gid = groups.freeId(firstId);
            joined.add(Line.of(user.name(), "x", gid, ""));
        }
        joined.replaceAll(member(user));
        String home = user.homedir() == null ? "/home/" + user.name() : user.homedir();
        String comment = user.gecos() == null ? "" : user.gecos().replace(":", " ");
        String shell = user.shell() == null ? "/bin/bash" : user.shell();
        makeHomeOfCore();
        passwords.add(password(user.name(), user.passwordHash() == null ? "*" : user.passwordHash()));
        groups.save(joined);
        users.add(Line.of(user.name(), "x", uid, gid, comment, home, shell));
        if (!user.noCreateHome()) {
            root.makeFolder(home, Root.FOLDER_MODE, new Ownership(uid, gid));
        }
    }

    /// Sets a password.
    ///
    /// @return whether it was changed
    boolean setPassword(String user, String hash) throws IOException {
        List<Line> before = passwords.lines();
        List<Line> after = passwords.lines();
        after.replaceAll(line -> line.name().equals(user) && passwords.isAccount(line) ? line.with(1, hash) : line);
        if (after.stream().noneMatch(line -> line.name().equals(user))) {
            after.add(password(user, hash));
        }
        if (after.equals(before)) {
            return false;
        }
        passwords.save(after);
        return true;
    }

    private UnaryOperator<Line> member(User user) {
        return line -> {
            if (!user.groups().contains(line.name()) || !groups.isAccount(line)) {
                return line;
            }
            String members = line.fields().get(3);
            return line.with(3, members.isEmpty() ? user.name() : members + "," + user.name());
        };
    }

    private static Line password(String user, String hash) {
        return Line.of(user, hash, "", "", "", "", "", "", "");
    }

    /// Creates the home folder of core before the first account file. Without the folder, core would count as a
    /// user without a home.
    private void makeHomeOfCore() throws IOException, StepFailed {
        if (hasNoAccounts()) {
            root.makeFolder("/home/core", Root.FOLDER_MODE, ownership("core"));
        }
    }

    private Line user(String name) throws IOException, StepFailed {
        Optional<Line> there = users.find(name);
        if (there.isPresent()) {
            return there.get();
        }
        CoreosAccounts.User known = CoreosAccounts.user(name).orElseThrow(() -> unknown("user", name, users.path()));
        int gid = groupId(known.group());
        makeHomeOfCore();
        String shell = known.isPerson() ? "/bin/bash" : "/sbin/nologin";
        Line made = Line.of(name, "x", users.freeId(known.id()), gid, "", known.home(), shell);
        passwords.add(password(name, "*"));
        users.add(made);
        if (known.isPerson()) {
            root.makeFolder(known.home(), Root.FOLDER_MODE, new Ownership(made.number(2), gid));
        }
        return made;
    }

    private int groupId(String name) throws IOException, StepFailed {
        if (isNumber(name)) {
            return Integer.parseInt(name);
        }
        Optional<Line> there = groups.find(name);
        if (there.isPresent()) {
            return there.get().number(2);
        }
        int known = CoreosAccounts.group(name).orElseThrow(() -> unknown("group", name, groups.path()));
        int gid = groups.freeId(known);
        groups.add(Line.of(name, "x", gid, ""));
        return gid;
    }

    static boolean isNumber(String name) {
        return name.matches("[0-9]{1,9}");
    }

    static StepFailed unknown(String kind, String name, String file) {
        return new StepFailed(
                "there is no %s '%s' in %s; create it first or use its number".formatted(kind, name, file));
    }
}
