package io.muster.discovery.http;

import io.muster.common.tls.Digests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The administrator's secret. Comparing it takes constant time.
public final class AdminSecret {
    private static final Logger LOG = LoggerFactory.getLogger(AdminSecret.class);
    private static final int CHARS_MIN = 16;
    private static final String SCHEME = "Bearer ";

    private final byte[] digest;

    private AdminSecret(String secret) {
        this.digest = digest(secret);
    }

    /// Reads the first line of a file.
    ///
    /// @throws IllegalArgumentException naming the file, when it has no secret or a short one
    public static AdminSecret in(Path file) {
        String secret;
        try {
            secret = Files.readString(file).lines().findFirst().orElse("").strip();
            warnOfReaders(file);
        } catch (IOException e) {
            throw new IllegalArgumentException("the file " + file + " with the admin secret cannot be read: " + e, e);
        }
        if (secret.length() < CHARS_MIN) {
            throw new IllegalArgumentException("the first line of " + file + " has " + secret.length()
                    + " characters; an admin secret needs at least " + CHARS_MIN + " that nobody can guess");
        }
        return new AdminSecret(secret);
    }

    private static void warnOfReaders(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        if (view != null && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)) {
            LOG.warn("every user of this machine can read the admin secret; run: chmod o= {}", file);
        }
    }

    /// @param authorization the request's header; null when there is none
    boolean isShownBy(@Nullable String authorization) {
        String shown = authorization != null && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? authorization.substring(SCHEME.length()).strip()
                : "";
        return MessageDigest.isEqual(digest, digest(shown));
    }

    private static byte[] digest(String text) {
        return Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8));
    }
}
