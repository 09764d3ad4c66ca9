package io.muster.common.os;

import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The reason of a failure, in the usual words of other programs. The runtime's own messages often contain
/// class names instead.
public final class Reason {
    private static final Pattern CLASS_NAME = Pattern.compile("\\b(?:[a-z]\\w*\\.){2,}[A-Z][\\w.$]*(?:: ?)?");

    private Reason() {}

    /// One line, which names the file when there is one.
    public static String of(@Nullable Throwable failure) {
        if (failure == null) {
            return "unknown reason";
        }
        return switch (failure) {
            case UncheckedIOException wrapped -> of(wrapped.getCause());
            case SSLException handshake -> withoutClassNames(innermost(handshake));
            case FileSystemException ofFile -> ofFile.getFile() + ": " + problem(ofFile);
            case UnknownHostException unknown -> unknown.getMessage() + ": no such host";
            default -> withoutClassNames(failure);
        };
    }

    /// The reason of a failure with this file, which many exceptions do not name.
    public static String of(Path file, Throwable failure) {
        return failure instanceof FileSystemException ? of(failure) : file + ": " + of(failure);
    }

    private static String problem(FileSystemException failure) {
        return switch (failure) {
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "no such file or directory";
            case NotDirectoryException _ -> "not a directory";
            case DirectoryNotEmptyException _ -> "directory not empty";
            case FileAlreadyExistsException _ -> "file exists";
            default -> {
                String reason = failure.getReason();
                yield reason == null ? named(failure) : reason;
            }
        };
    }

    // The handshake's own exception says less than its cause.
    private static Throwable innermost(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : innermost(cause);
    }

    private static String withoutClassNames(Throwable failure) {
        String message = failure.getMessage();
        return switch (failure) {
            case CertPathBuilderException _ -> "certificate signed by unknown authority";
            case CertificateExpiredException _ -> "certificate has expired: " + message;
            case CertificateNotYetValidException _ -> "certificate is not valid yet: " + message;
            default -> {
                String plain = message == null
                        ? ""
                        : CLASS_NAME.matcher(message).replaceAll("").strip();
                yield plain.isEmpty() ? named(failure) : plain;
            }
        };
    }

    /// `ClosedChannelException` is "closed channel".
    private static String named(Throwable failure) {
        String name = failure.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
        return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }
}
