package io.muster.storage;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `registration`: the member IDs under which a server without data may have registered at a discovery token.
///
/// An ID is added before its registration is sent, and the file is deleted before the member first votes. So an ID
/// here proves that the member has lost no data. Every method may throw [UnusableDataDir].
public record RegistrationFile(Path dataDir) {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationFile.class);
    private static final String NAME = "registration";

    /// The IDs in hexadecimal. There are several if the token or the peer URLs changed between starts.
    public Set<String> ids() {
        Path file = dataDir.resolve(NAME);
        if (!Files.isRegularFile(file)) {
            return Set.of();
        }
        try {
            String text = MirroredFile.readChecked(file).orElseGet(() -> {
                LOG.warn("{} is damaged, and is ignored", file);
                return "";
            });
            return Set.copyOf(text.lines().toList());
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /// Adds an ID durably. The data directory need not exist.
    public void add(String id) {
        Set<String> ids = new TreeSet<>(ids());
        ids.add(id);
        save(ids);
    }

    /// Removes an ID whose registration the service has rejected.
    public void remove(String id) {
        Set<String> ids = new TreeSet<>(ids());
        ids.remove(id);
        save(ids);
    }

    /// Deletes the file durably.
    void delete() throws IOException {
        if (Files.isRegularFile(dataDir.resolve(NAME))) {
            Files.delete(dataDir.resolve(NAME));
            DataDir.force(dataDir);
        }
    }

    private void save(Set<String> ids) {
        try {
            if (ids.isEmpty()) {
                delete();
            } else {
                makeDurable(dataDir.toAbsolutePath());
                MirroredFile.writeChecked(dataDir, NAME, String.join("\n", ids) + "\n");
            }
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    // A power loss must not take the file's directory away.
    static void makeDurable(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            makeDurable(parent);
            FilePermissions.makeDirectory(directory);
            if (Files.isReadable(parent)) {
                DataDir.force(parent);
            }
        }
    }

    private UnusableDataDir unusable(IOException cause) {
        return new UnusableDataDir("cannot use data directory " + dataDir + ": " + Reason.of(cause), cause);
    }
}
