package io.muster.client;

import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.common.secret.SecretFile;
import io.muster.common.tls.UnusableTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The option `--cluster-secret-file`, which is the same with both APIs.
public final class SecretFileFlag {
    public static final Flag FLAG =
            Flag.text("cluster-secret-file", "file with the cluster secret; connects as root, instead of TLS files");

    // A line may be read for both APIs, but a pipe has its content only once.
    private static final Map<Path, SecretFile> PIPES = new ConcurrentHashMap<>();

    private SecretFileFlag() {}

    /// The loaded file; null if none is named.
    ///
    /// @param name the value of the option, or else of its variable
    /// @throws IllegalArgumentException if it is unusable
    public static @Nullable SecretFile read(Arguments line, String name) {
        // An unset shell variable must not turn TLS off.
        if (line.isGiven(FLAG) && line.text(FLAG).isEmpty()) {
            throw new IllegalArgumentException("--cluster-secret-file is empty; name a file, or omit the option");
        }
        if (name.isEmpty()) {
            return null;
        }
        Path path = Path.of(name);
        SecretFile file = Files.exists(path) && !Files.isRegularFile(path)
                ? PIPES.computeIfAbsent(path, SecretFile::new)
                : new SecretFile(path);
        try {
            var _ = file.load();
            return file;
        } catch (UnusableTls e) {
            throw new IllegalArgumentException(e.line(), e);
        }
    }
}
