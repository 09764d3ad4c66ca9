package io.muster.agent;

import io.muster.agent.machine.Root;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.secret.SecretFile;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.SecureRandom;
import java.util.regex.Pattern;

/// The secret that `up` uses for `cluster-secret: <secret>`. Each machine is a separate process, so they share it
/// through a file beside their root directories.
final class SharedSecret {
    private static final Pattern PLACEHOLDER =
            Pattern.compile("(?m)^( +|[^#\\n]*[{,] *)cluster[-_]secret: +([\"']?)<secret>\\2(?=[\\s,}]|$)");

    private final Path file;
    private boolean wanted;

    SharedSecret(Path root) {
        this.file = root.toAbsolutePath().normalize().resolveSibling("cluster-secret");
    }

    /// Names the machine's secret file instead, so that the document can be checked before anything is written.
    String replacePlaceholder(String document) {
        String replaced = PLACEHOLDER.matcher(document).replaceAll("$1cluster-secret-file: " + SecretOption.FILE);
        wanted |= !replaced.equals(document);
        return replaced;
    }

    /// Copies the secret to a machine whose document had the placeholder. An existing copy may have been rotated,
    /// and is kept.
    void install(Root root, PrintWriter out) throws IOException, CommandFailed {
        if (!wanted || Files.exists(root.resolve(SecretOption.FILE))) {
            return;
        }
        createUnlessPresent();
        try {
            root.writeSecret(
                    SecretOption.FILE, Bytes.of(new SecretFile(file).load().reveal()));
        } catch (UnusableTls e) {
            throw new CommandFailed(e.line(), e);
        }
        out.println("secret: copied from " + file);
    }

    private void createUnlessPresent() throws IOException, CommandFailed {
        Path draft = Files.createTempFile(Files.createDirectories(file.resolveSibling("")), ".draft", "");
        try {
            DurableFile.write(
                    draft, ClusterSecret.generate(new SecureRandom()).reveal() + "\n", DurableFile.OWNER_ONLY);
            // Unlike a rename, a link fails if another machine was first.
            Files.createLink(file, draft);
        } catch (FileAlreadyExistsException e) {
            // In a directory such as /tmp, another user could have chosen the secret.
            if (!Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(draft))
                    || Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                throw new CommandFailed(
                        file + " is not private to this user; give it mode 0600, or put --root in another directory",
                        e);
            }
        } finally {
            Files.delete(draft);
        }
    }
}
