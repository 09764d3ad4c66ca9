package io.muster.bench;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The real etcd of this machine. Benchmarks compare with it, and tests use it as a reference and a peer.
///
/// @param version for instance `3.4.23`
public record RealEtcd(Path program, String version) {
    private static final Pattern VERSION = Pattern.compile("etcd Version: (3\\.\\d+\\.\\d+)");

    /// The first `etcd` on the PATH that has a v2 API and is no link into our own image.
    public static Optional<RealEtcd> find() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "etcd"))
                .filter(Files::isExecutable)
                .filter(program -> !isOurs(program))
                .flatMap(program -> version(program).map(version -> new RealEtcd(program, version)).stream())
                .filter(RealEtcd::hasV2)
                .findFirst();
    }

    /// The etcd in this file.
    ///
    /// @throws IllegalArgumentException if it is no etcd 3
    public static RealEtcd at(Path program) {
        return Optional.of(program.toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file) && !isOurs(file))
                .flatMap(file -> version(file).map(version -> new RealEtcd(file, version)))
                .orElseThrow(() -> new IllegalArgumentException(program + " is not the executable of a real etcd 3"));
    }

    /// 4 for etcd 3.4.
    public int minor() {
        return Integer.parseInt(version.split("\\.", -1)[1]);
    }

    public boolean hasV2() {
        return minor() <= 5;
    }

    /// The executable, with the flags that enable the v2 API if it has one.
    public List<String> command() {
        return hasV2()
                ? List.of(program.toString(), "--enable-v2", "--logger=zap", "--log-outputs=stderr")
                : List.of(program.toString());
    }

    /// The executable as it is by default from 3.4 on: with the v3 API alone.
    public List<String> withoutV2() {
        return List.of(program.toString(), "--enable-v2=false", "--logger=zap", "--log-outputs=stderr");
    }

    private static boolean isOurs(Path program) {
        try {
            return program.toRealPath().getFileName().toString().equals("keyspace-server");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<String> version(Path program) {
        try {
            Process process = new ProcessBuilder(program.toString(), "--version")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher version = VERSION.matcher(output);
            return version.find() ? Optional.of(version.group(1)) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot ask " + program + " for its version", e);
        }
    }
}
