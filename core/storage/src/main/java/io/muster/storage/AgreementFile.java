package io.muster.storage;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The file `agreement`: what a server without data has promised about its initial members.
///
/// It is deleted before the member first votes, so it also proves that the member has lost no data since it was
/// written. Every method may throw [UnusableDataDir].
public record AgreementFile(Path dataDir) {
    private static final String NAME = "agreement";

    public Path path() {
        return dataDir.resolve(NAME);
    }

    /// Empty until [#save].
    public Optional<String> read() {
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

    /// Stores the text durably. The data directory need not exist.
    public void save(String text) {
        try {
            RegistrationFile.makeDurable(dataDir.toAbsolutePath());
            MirroredFile.writeChecked(dataDir, NAME, text + "\n");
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
