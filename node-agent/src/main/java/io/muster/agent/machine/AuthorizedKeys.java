package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Step.AuthorizeKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Optional;

/// The SSH keys of a user, stored like update-ssh-keys does it. Each set of keys is a file in
/// `~/.ssh/authorized_keys.d`, and `~/.ssh/authorized_keys` holds all of them.
final class AuthorizedKeys {
    private static final int PRIVATE = 0600;
    private static final int PRIVATE_FOLDER = 0700;
    /// The set with the keys from before the first run.
    private static final String ORIGINAL = "orig_authorized_keys";

    private final Root root;
    private final Accounts accounts;

    AuthorizedKeys(Root root, Accounts accounts) {
        this.root = root;
        this.accounts = accounts;
    }

    /// Authorizes keys. A missing home is created only for core, which always had one on CoreOS. A file in the way in
    /// a user's home must not stop the rest of the plan.
    StepResult authorize(AuthorizeKeys step) throws IOException, StepFailed {
        String home = accounts.home(step.user())
                .orElseThrow(() -> new StepFailed(
                        "there is no user '%s' to authorize keys for; list it under users".formatted(step.user())));
        if (step.keyName().contains("/")) {
            throw new StepFailed("key name '%s' must not have a /".formatted(step.keyName()));
        }
        if (home.isEmpty()) {
            return new StepResult.Refused(step.user() + " has no home");
        }
        // first, because this creates a user of CoreOS and the home folder
        Ownership owner = accounts.ownership(step.user());
        try {
            return accounts.hasHome(home) || step.user().equals("core")
                    ? authorize(step, home, owner)
                    : new StepResult.Refused(home + " does not exist; create it");
        } catch (FileSystemException e) {
            return new StepResult.Refused(RootMachine.reason(e));
        }
    }

    private StepResult authorize(AuthorizeKeys step, String home, Ownership owner) throws IOException {
        String ssh = home + "/.ssh";
        String together = ssh + "/authorized_keys";
        String folder = together + ".d";
        String set = folder + "/" + step.keyName();
        if (root.readAs(owner, set).filter(keys -> keys.size() == 0).isPresent()) {
            return new StepResult.Skipped(set + " is empty, which disables its keys; remove it to enable them again");
        }
        // not whether the folder exists: an interrupted run may have created it without saving the keys
        Optional<Bytes> original = root.files(folder).isEmpty() ? root.readAs(owner, together) : Optional.empty();
        root.makeFolder(home, Root.FOLDER_MODE, owner);
        root.makeFolder(ssh, PRIVATE_FOLDER, owner);
        root.makeFolder(folder, PRIVATE_FOLDER, owner);
        boolean changed = false;
        if (original.isPresent() && original.get().size() > 0) {
            changed = root.write(folder + "/" + ORIGINAL, original.get(), PRIVATE, owner);
        }
        changed |= root.write(set, Bytes.of(String.join("\n", step.keys()) + "\n"), PRIVATE, owner);
        changed |= root.write(together, together(folder, owner), PRIVATE, owner);
        return changed ? new StepResult.Done() : new StepResult.Unchanged();
    }

    /// The content of all sets. A missing line break is added, so that two keys do not become one.
    private Bytes together(String folder, Ownership owner) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (String file : root.files(folder)) {
            byte[] keys = root.readAs(owner, folder + "/" + file)
                    .map(Bytes::toByteArray)
                    .orElse(new byte[0]);
            all.writeBytes(keys);
            if (keys.length > 0 && keys[keys.length - 1] != '\n') {
                all.write('\n');
            }
        }
        return Bytes.of(all.toByteArray());
    }
}
