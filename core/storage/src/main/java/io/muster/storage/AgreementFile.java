package io.muster.storage;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The file `agreement`: the digest of the only initial members with which a server without data may bootstrap.
///
/// It is deleted before the member first votes, so it also proves that the member has lost no data since it was
/// written. Every method may throw [UnusableDataDir].
public record AgreementFile(Path dataDir) {
    private static final String NAME = "agreement";

    public Path path() {
        return dataDir.resolve(NAME);
    }

    /// Empty until [#save].
    public Optional<String> digest() {
        if (!exists()) {
            return Optional.empty();
        }
        try {
            // Peers may rely on a damaged file too.
            return Optional.of(MirroredFile.readChecked(path())
                    .orElseThrow(() -> new UnusableDataDir(path() + " is damaged; " + reset()))
                    .strip());
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read " + Reason.of(path(), e), e);
        }
    }

    public boolean exists() {
        return Files.exists(path());
    }

    /// Stores the digest durably. The data directory need not exist.
    public void save(String digest) {
        try {
            RegistrationFile.makeDurable(dataDir.toAbsolutePath());
            MirroredFile.writeChecked(dataDir, NAME, digest + "\n");
        } catch (IOException e) {
            throw new UnusableDataDir("cannot write " + Reason.of(path(), e), e);
        }
    }

    /// How the operator abandons the agreement.
    public String reset() {
        return "if the cluster has formed, delete " + path()
                + " and start with --join=auto; if not, stop all initial members, delete that file on each, and use a new token";
    }

    void delete() throws IOException {
        if (Files.deleteIfExists(path())) {
            DataDir.force(dataDir);
        }
    }
}
