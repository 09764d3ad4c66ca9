package io.muster.common.os;

import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Finds the jar of a class. Its code source cannot tell: for a class from a CDS archive, the JVM derives that from the
/// relative path that the jar had during the build.
public final class Jars {
    private static final String SCHEME = "jar:";

    private Jars() {}

    /// The jar that has a class; empty if the class is in a directory, or its jar is nested in another.
    public static Optional<Path> of(Class<?> type) {
        URL resource = type.getResource("/" + type.getName().replace('.', '/') + ".class");
        String url = String.valueOf(resource);
        if (!url.startsWith(SCHEME + "file:")) {
            return Optional.empty();
        }
        URI jar = URI.create(url.substring(SCHEME.length(), url.lastIndexOf("!/")));
        return Optional.of(Path.of(jar)).filter(Files::isRegularFile);
    }
}
