package io.muster.keyspace.server.config;

import io.muster.common.etcd.BackupFlags;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.etcd.Flag;
import io.muster.common.os.Reason;
import io.muster.member.backup.BackupKey;
import io.muster.member.backup.BackupService;
import io.muster.member.backup.BackupSettings;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/// A continuous backup that the flags ask for.
public record BackupConfig(BackupService service, BackupSettings settings) {
    static Optional<BackupConfig> read(FlagValues values, long minFreeBytes, Consumer<String> faults) {
        boolean wanted = values.isGiven(BackupFlags.URL);
        boolean valid = true;
        for (Flag flag : BackupFlags.ALL) {
            if (values.isGiven(flag.name())) {
                Optional<String> fault = BackupFlags.fault(flag.name(), values.text(flag.name()), wanted);
                fault.ifPresent(text -> faults.accept("--" + flag.name() + " " + text));
                valid &= fault.isEmpty();
            }
        }
        if (!wanted || !valid) {
            return Optional.empty();
        }
        try {
            Path key = values.path(BackupFlags.KEY_FILE);
            return Optional.of(new BackupConfig(
                    load(),
                    new BackupSettings(
                            BackupUrl.parse(values.text(BackupFlags.URL)),
                            key == null ? Optional.empty() : Optional.of(BackupKey.read(key)),
                            duration(values, BackupFlags.MAX_LAG),
                            duration(values, BackupFlags.RETENTION),
                            minFreeBytes)));
        } catch (IOException | URISyntaxException e) {
            faults.accept(Reason.of(e));
            return Optional.empty();
        }
    }

    private static Duration duration(FlagValues values, String flag) {
        return BackupFlags.duration(
                values.isGiven(flag)
                        ? values.text(flag)
                        : values.table().named(flag).orElseThrow().preset());
    }

    // On the class path, these jars would be opened at the start of every member.
    private static BackupService load() throws IOException, URISyntaxException {
        URI own = BackupConfig.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        List<URL> jars = new ArrayList<>();
        if ("file".equals(own.getScheme()) && Files.isDirectory(Path.of(own).resolveSibling("backup"))) {
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(Path.of(own).resolveSibling("backup"), "*.jar")) {
                for (Path jar : files) {
                    jars.add(jar.toUri().toURL());
                }
            }
        }
        var loader = new URLClassLoader(jars.toArray(URL[]::new), BackupConfig.class.getClassLoader());
        return ServiceLoader.load(BackupService.class, loader)
                .findFirst()
                .orElseThrow(
                        () -> new IOException(
                                "--backup-url needs the distribution's lib/backup, which the embedded library lacks; run etcd from the distribution"));
    }
}
