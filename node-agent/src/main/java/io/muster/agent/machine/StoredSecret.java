package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.tls.Digests;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The machine's cluster secret file. The member owns it and its directory, and rewrites it in a rotation.
record StoredSecret(Root root, Accounts accounts) {
    /// The SHA-256 of the last secret in the user-data. Only a changed secret can be a correction.
    private static final String LAST_OFFERED = "/var/lib/muster/user-data-secret.sha256";

    // Written by choose-member.sh: a unit and its data directory.
    private static final String LAST_DATA = "/var/lib/muster/member-data";
    private static final List<String> DEFAULT_DIRECTORIES =
            List.of("/var/lib/etcd2", "/var/lib/muster-etcd", "/var/lib/etcd");

    // A proxy writes its cluster file only after a member has responded.
    private static final List<String> DATA =
            List.of("member/identity", "identity", "member/wal", "proxy/cluster", "standby/cluster");

    /// Every failure ends the plan, unlike a refused `write_files` entry.
    StepResult save(Step.SaveSecret step) throws StepFailed {
        try {
            Bytes digest = Bytes.of(HexFormat.of()
                            .formatHex(Digests.sha256().digest(step.secret().key())) + "\n");
            boolean changed = !root.read(LAST_OFFERED).orElse("").equals(digest.toString());
            StepResult result = save(step, changed);
            if (changed) {
                root.write(LAST_OFFERED, digest, 0644, Ownership.ROOT);
            }
            return result;
        } catch (IOException e) {
            throw new StepFailed(
                    "cannot %s: %s"
                            .formatted(
                                    step.action(),
                                    e instanceof FileSystemException file ? RootMachine.reason(file) : e.getMessage()),
                    e);
        }
    }

    private StepResult save(Step.SaveSecret step, boolean changed) throws IOException, StepFailed {
        String present = root.readAs(Ownership.ROOT, SecretOption.FILE)
                .map(Bytes::toString)
                .orElse("");
        if (present.toUpperCase(Locale.ROOT).lines().anyMatch(line -> line.strip()
                .startsWith(step.secret().reveal()))) {
            return new StepResult.Unchanged();
        }
        if (!present.isBlank() && (!changed || mayHaveJoined(step))) {
            return new StepResult.Skipped(
                    "the file has another secret, as after a rotation, and is kept; give new machines that one, or delete the file to use the user-data's");
        }
        Ownership member = accounts.ownership("etcd");
        root.makeFolder(SecretOption.DIRECTORY, 0700, member);
        root.write(SecretOption.FILE, Bytes.of(step.secret().reveal() + "\n"), 0600, member);
        return new StepResult.Done();
    }

    private boolean mayHaveJoined(Step.SaveSecret step) {
        try {
            Optional<String> last = root.read(LAST_DATA)
                    .map(line -> line.substring(line.indexOf(' ') + 1).strip());
            if (last.isPresent() && !DEFAULT_DIRECTORIES.contains(last.get()) && isEmpty(last.get())) {
                // Its disk may not be mounted yet.
                return true;
            }
            for (String directory : Stream.of(
                            last.stream(), Stream.ofNullable(step.dataDir()), DEFAULT_DIRECTORIES.stream())
                    .flatMap(all -> all)
                    .toList()) {
                for (String entry : DATA) {
                    if (Files.exists(root.resolve(directory + "/" + entry), LinkOption.NOFOLLOW_LINKS)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException | InvalidPathException _) {
            // Keeping a wrong secret can be undone, and losing the right one cannot.
            return true;
        }
    }

    private boolean isEmpty(String directory) throws IOException {
        try (Stream<Path> entries = Files.list(root.resolve(directory + "/."))) {
            return entries.findAny().isEmpty();
        }
    }
}
