package io.muster.common.secret;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.Reason;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The file of `--cluster-secret-file`. Changes apply at the next use. If the file becomes unusable, the previous
/// secrets stay in use. May be used from any thread.
public final class SecretFile {
    private static final int MAX_BYTES = 64 << 10;
    private static final Pattern FORCED = Pattern.compile("(?i)[^#]*[a-z0-9]\\s*#\\s*force\\s*");

    private final Path path;
    private final Optional<SecretHistory> history;

    // Guarded by this.
    private String stamp = "";
    private @Nullable SecretRing ring;
    private boolean unusable;

    /// Reads nothing yet.
    public SecretFile(Path path) {
        this.path = path;
        this.history = Optional.empty();
    }

    /// A server's file, in which dropped secrets are refused. Reads nothing yet.
    public SecretFile(Path path, Path dataDir) {
        this.path = path;
        this.history = Optional.of(new SecretHistory(path, dataDir));
    }

    /// Empty unless this is a server's file.
    public Optional<SecretHistory> history() {
        return history;
    }

    public Path path() {
        return path;
    }

    /// The current secrets.
    ///
    /// @throws UnusableTls if the file has never been usable
    public synchronized SecretRing load() throws UnusableTls {
        String now = stampNow();
        if (ring == null) {
            ring = read();
        } else if (!now.equals(stamp) && !isPipe()) {
            try {
                ring = read();
                unusable = false;
            } catch (UnusableTls e) {
                unusable = true;
                LoggerFactory.getLogger(SecretFile.class)
                        .error("the previous cluster secret stays in use: {}", e.line());
            }
        }
        stamp = now;
        return ring;
    }

    /// Uses this content until the file appears.
    ///
    /// @throws IllegalArgumentException if it is malformed
    /// @throws UnusableTls if it has only dropped secrets
    public synchronized void preload(String expected) throws UnusableTls {
        // In this order, so that a file that appears meanwhile counts as a change.
        String now = stampNow();
        if (!Files.exists(path)) {
            ring = admit(expected);
            stamp = now;
        }
    }

    /// The current secrets, once [#load] has succeeded.
    public SecretRing current() {
        try {
            return load();
        } catch (UnusableTls e) {
            throw new IllegalStateException(e.line(), e);
        }
    }

    /// Whether the secrets in use come from an earlier content, because the file has become unusable.
    public synchronized boolean isUnusable() {
        var _ = current();
        return unusable;
    }

    /// Whether the file has a dropped secret, so that other secrets are in use.
    public boolean hasDroppedSecret() {
        var _ = current();
        return history.filter(SecretHistory::isRefusing).isPresent();
    }

    /// Whether every user of the machine can read the file.
    public boolean isPublic() {
        try {
            Path real = path.toRealPath();
            boolean open = Files.getPosixFilePermissions(real).contains(PosixFilePermission.OTHERS_READ);
            for (Path parent = real.getParent(); open && parent != null; parent = parent.getParent()) {
                open = Files.getPosixFilePermissions(parent).contains(PosixFilePermission.OTHERS_EXECUTE);
            }
            return open;
        } catch (IOException _) {
            return false;
        }
    }

    private SecretRing admit(String text) throws UnusableTls {
        SecretRing offered = SecretRing.parse(text);
        if (history.isEmpty()) {
            return offered;
        }
        Set<String> forced = text.lines()
                .filter(FORCED.asMatchPredicate())
                .flatMap(line -> SecretRing.parse(line).fingerprints().stream())
                .collect(Collectors.toSet());
        return history.get().admit(offered, forced);
    }

    private String stampNow() {
        return TlsFiles.stamp(path) + Files.isReadable(path);
    }

    // A pipe, such as that of a shell's <(command), can be read only once.
    private boolean isPipe() {
        return Files.exists(path) && !Files.isRegularFile(path);
    }

    private SecretRing read() throws UnusableTls {
        if (!Files.exists(path) && !ClusterSecret.redact(path.toString()).equals(path.toString())) {
            throw new UnusableTls("--cluster-secret-file has the secret itself; save it in a file, and name that file");
        }
        String failure = "cannot use the cluster secret file " + path + ": ";
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            if (in.read() >= 0) {
                throw new UnusableTls(
                        failure + "it is larger than 64 KiB; name a file with the output of etcdctl secret new");
            }
            // Windows PowerShell redirects output as UTF-16.
            boolean utf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
            return admit(new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UnusableTls(failure + Reason.of(e) + "; check its path, owner and mode", e);
        } catch (IllegalArgumentException e) {
            throw new UnusableTls(failure + e.getMessage(), e);
        }
    }
}
