package io.muster.agent.machine;

import io.muster.cloudconfig.CloudConfig.User;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.SecretOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The check of a plan before its first step. It finds unknown owners and groups, and paths that are blocked by
/// a file or a folder. An instance checks one plan.
final class Preflight {
    private static final int MAX_NAME_BYTES = 255;
    private static final int MAX_PATH_BYTES = 4095;

    private final Root root;
    private final Accounts accounts;
    private final Set<String> users = new HashSet<>();
    private final Set<String> groups = new HashSet<>();
    private final Set<Path> files = new HashSet<>();
    private final Set<Path> folders = new HashSet<>();

    Preflight(Root root, Accounts accounts) {
        this.root = root;
        this.accounts = accounts;
    }

    /// The first obstacle with its remedy, or empty.
    Optional<String> obstacle(List<Step> steps) throws IOException {
        for (Step step : steps) {
            try {
                check(step);
            } catch (UntrustedSymlink e) {
                // only this step will be refused
            } catch (StepFailed e) {
                return Optional.of(String.valueOf(e.getMessage()));
            } catch (InvalidPathException e) {
                return Optional.of("cannot %s: the path has the invalid character U+%04X"
                        .formatted(step.action(), (int) e.getInput().charAt(Math.max(0, e.getIndex()))));
            }
        }
        return Optional.empty();
    }

    private void check(Step step) throws IOException, StepFailed {
        switch (step) {
            case Step.AddUser add -> user(add.user(), step);
            case Step.AuthorizeKeys keys -> keys(keys);
            case Step.WriteFile file -> {
                if (file.owner() != null) {
                    owner(file.owner());
                }
                file(file.path(), step);
            }
            case Step.SaveSecret _ -> file(SecretOption.FILE, step);
            case Step.PlaceUnit unit -> file(unit.path(), step);
            case Step.PlaceDropIn dropIn -> file(dropIn.path(), step);
            case Step.MaskUnit unit -> file(unit.path(), step);
            case Step.UnmaskUnit unit -> root.resolve(unit.path());
            case Step.AppendFile append -> check(append.file());
            case Step.ImportKeys _, Step.GrantSudo _ -> {}
            case Step.EnableUnit unit -> {}
            case Step.SetHostname name -> {}
            case Step.SetPassword password -> {}
            case Step.ReloadUnits reload -> {}
            case Step.RestartNetwork network -> {}
            case Step.CommandUnit command -> {}
            case Step.RunScript script -> {}
        }
    }

    private void user(User user, Step step) throws IOException, StepFailed {
        if (!user.name().matches("[^:/\\x00-\\x20]+")) {
            throw new StepFailed("user name '%s' has an invalid character; choose another"
                    .formatted(user.name().replaceAll("\\p{Cntrl}", "?")));
        }
        for (String group : user.groups()) {
            group(group);
        }
        if (user.primaryGroup() != null) {
            group(user.primaryGroup());
        } else if (!user.noUserGroup()) {
            groups.add(user.name());
        }
        users.add(user.name());
        if (!user.noCreateHome()) {
            folder(root.resolve(user.homedir() == null ? "/home/" + user.name() : user.homedir()), step);
        }
    }

    private void keys(Step.AuthorizeKeys step) throws IOException, StepFailed {
        if (!users.contains(step.user()) && !accounts.hasUser(step.user())) {
            throw new StepFailed(
                    "there is no user '%s' to authorize keys for; list it under users".formatted(step.user()));
        }
        Optional<String> home = accounts.home(step.user());
        if (home.isPresent()) {
            try {
                folder(root.resolve(home.get() + "/.ssh/authorized_keys.d"), step);
            } catch (StepFailed e) {
                // files in a user's home must not stop the rest of the plan
            }
        }
    }

    private void owner(String owner) throws IOException, StepFailed {
        int colon = owner.indexOf(':');
        String user = colon < 0 ? owner : owner.substring(0, colon);
        String group = colon < 0 ? "" : owner.substring(colon + 1);
        if (!user.isEmpty() && !users.contains(user) && !Accounts.isNumber(user) && !accounts.hasUser(user)) {
            throw Accounts.unknown("user", user, "/etc/passwd");
        }
        if (!group.isEmpty()) {
            group(group);
        }
    }

    private void group(String group) throws IOException, StepFailed {
        if (!groups.contains(group) && !Accounts.isNumber(group) && !accounts.hasGroup(group)) {
            throw Accounts.unknown("group", group, "/etc/group");
        }
    }

    private void file(String path, Step step) throws IOException, StepFailed {
        Path file = root.resolve(path);
        Path parent = file.getParent();
        boolean isFolder = Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS);
        if (folders.contains(file) || (isFolder && !root.isWritableByOthers(file))) {
            throw new StepFailed("cannot %s: %s is a folder".formatted(step.action(), root.displayPath(file)));
        }
        requireShort(file, step);
        if (parent != null) {
            folder(parent, step);
        }
        files.add(file);
    }

    /// Checks that a folder exists or can be created. An obstacle that other users can remove is ignored,
    /// because it only affects this step.
    private void folder(Path folder, Step step) throws IOException, StepFailed {
        for (Path at = folder; at != null && !at.equals(root.folder()); at = at.getParent()) {
            boolean isThere = Files.exists(at, LinkOption.NOFOLLOW_LINKS);
            if (files.contains(at) || (isThere && !Files.isDirectory(at) && !root.isWritableByOthers(at))) {
                throw new StepFailed("cannot %s: %s is not a folder".formatted(step.action(), root.displayPath(at)));
            }
            requireShort(at, step);
            folders.add(at);
        }
    }

    private static void requireShort(Path path, Step step) throws StepFailed {
        int name = String.valueOf(path.getFileName()).getBytes(StandardCharsets.UTF_8).length;
        if (name > MAX_NAME_BYTES || path.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
            throw new StepFailed("cannot %s: the name is too long"
                    .formatted(step.action().length() > 100 ? step.action().substring(0, 100) + "…" : step.action()));
        }
    }
}
