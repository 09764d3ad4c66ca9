package io.muster.keyspace.server.config;

import io.muster.common.etcd.BackupFlags;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.etcd.Flag;
import io.muster.common.os.Jars;
import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.member.backup.BackupKey;
import io.muster.member.backup.BackupService;
import io.muster.member.backup.BackupSettings;
import java.io.IOException;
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
import org.jspecify.annotations.Nullable;

/// A continuous backup that the flags ask for.
///
/// @param urlText the value of `--backup-url`, with its options
/// @param restoreAfter zero for no automatic restore
/// @param startEmpty the names of timelines, or `always`
/// @param clusterToken the value of `--initial-cluster-token`, for the restore command
public record BackupConfig(
        BackupUrl url,
        String urlText,
        @Nullable Path keyFile,
        Duration maxLag,
        Duration retention,
        Duration restoreAfter,
        List<String> startEmpty,
        String clusterToken,
        long minFreeBytes) {
    private static @Nullable BackupService service;

    /// Reads no files, which user-data may not have written yet.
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
        BackupFlags.restoreConflict(values.text(BackupFlags.RESTORE_AFTER), others(values))
                .ifPresent(text -> faults.accept("--" + BackupFlags.RESTORE_AFTER + " " + text));
        return Optional.of(new BackupConfig(
                BackupUrl.parse(values.text(BackupFlags.URL)),
                values.text(BackupFlags.URL),
                values.path(BackupFlags.KEY_FILE),
                duration(values, BackupFlags.MAX_LAG),
                duration(values, BackupFlags.RETENTION),
                duration(values, BackupFlags.RESTORE_AFTER),
                BackupFlags.timelines(values.text(BackupFlags.START_EMPTY)),
                values.text("initial-cluster-token"),
                minFreeBytes));
    }

    // A proxy may share the members' settings, and restores nothing. So may a server that joins at client URLs, as
    // node-agent join makes it.
    private static BackupFlags.Others others(FlagValues values) {
        String join = values.join();
        return new BackupFlags.Others(
                values.isGiven(SecretConfig.FILE),
                !values.text("proxy").equals("off")
                        || join.equals("kubernetes")
                        || (!join.isEmpty() && (values.isGiven("discovery") || values.isGiven(TokenFlags.TOKEN))),
                values.text(BackupFlags.MAX_LAG),
                values.text(BackupFlags.START_EMPTY));
    }

    /// What starts a backup.
    public record Loaded(BackupService service, BackupSettings settings) {}

    /// Reads the key and finds the libraries, if the server has a backup.
    public static Optional<Loaded> load(ServerConfig config) throws StartFailure {
        BackupConfig given = config.backup().orElse(null);
        if (given == null) {
            return Optional.empty();
        }
        try {
            Optional<BackupKey> key =
                    given.keyFile == null ? Optional.empty() : Optional.of(BackupKey.read(given.keyFile));
            return Optional.of(new Loaded(
                    service(),
                    new BackupSettings(
                            given.url, key, given.maxLag, given.retention, given.restoreAfter, given.minFreeBytes)));
        } catch (IOException e) {
            throw new StartFailure(Reason.of(e), e);
        }
    }

    private static Duration duration(FlagValues values, String flag) {
        return BackupFlags.duration(
                values.isGiven(flag)
                        ? values.text(flag)
                        : values.table().named(flag).orElseThrow().preset());
    }

    // On the class path, these jars would be opened at the start of every member.
    private static synchronized BackupService service() throws IOException {
        if (service != null) {
            return service;
        }
        Optional<Path> directory = Jars.of(BackupConfig.class)
                .map(own -> own.resolveSibling("backup"))
                .filter(Files::isDirectory);
        List<URL> jars = new ArrayList<>();
        if (directory.isPresent()) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.get(), "*.jar")) {
                for (Path jar : files) {
                    jars.add(jar.toUri().toURL());
                }
            }
        }
        var loader = new URLClassLoader(jars.toArray(URL[]::new), BackupConfig.class.getClassLoader());
        service = ServiceLoader.load(BackupService.class, loader)
                .findFirst()
                .orElseThrow(
                        () -> new IOException(
                                "--backup-url needs the distribution's lib/backup, which the embedded library lacks; run etcd from the distribution"));
        return service;
    }
}
