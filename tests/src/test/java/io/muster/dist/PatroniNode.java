package io.muster.dist;

import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Debian's Patroni with its PostgreSQL, run as the user `postgres`.
final class PatroniNode implements AutoCloseable {
    private final String scope;
    private final String name;
    private final Path directory;
    private final int port = Ports.free(2);
    private ServerProcess process;

    /// @param section `etcd` or `etcd3`; also the name of the Patroni cluster
    /// @param hosts `host:port` of the members, separated by commas
    PatroniNode(Path parent, String section, String hosts, int number) throws IOException {
        scope = section;
        name = section + "-" + number;
        directory = Files.createDirectories(parent.resolve(name));
        Files.setOwner(
                directory,
                directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        Files.writeString(config(), """
                scope: %s
                name: %s
                %s:
                  hosts: %s
                restapi:
                  listen: 127.0.0.1:%d
                  connect_address: 127.0.0.1:%d
                bootstrap:
                  dcs: {ttl: 30, loop_wait: 2, retry_timeout: 12}
                  initdb: [no-sync, {auth: trust}, {locale: C}]
                postgresql:
                  listen: 127.0.0.1:%d
                  connect_address: 127.0.0.1:%d
                  data_dir: %s/data
                  bin_dir: %s
                  pgpass: %s/pgpass
                  basebackup: [no-sync, {checkpoint: fast}]
                  authentication:
                    superuser: {username: postgres}
                    replication: {username: replicator, password: secret}
                  parameters: {unix_socket_directories: '', shared_buffers: 16MB, fsync: 'off'}
                """.formatted(
                section, name, section, hosts, apiPort(), apiPort(), port, port, directory, programs(), directory));
        start();
    }

    void start() {
        process = ServerProcess.start(
                name,
                directory,
                Map.of("HOME", directory.toString()),
                List.of(
                        "setpriv",
                        "--reuid=postgres",
                        "--regid=postgres",
                        "--init-groups",
                        Prerequisites.program("patroni", "patroni").toString(),
                        config().toString()));
    }

    /// Sends SIGTERM to Patroni alone, as its systemd unit does.
    void stop() {
        process.stop(Duration.ofMinutes(1));
    }

    /// The directory of PostgreSQL's programs.
    static Path programs() throws IOException {
        Path versions = Path.of("/usr/lib/postgresql");
        Prerequisites.require(
                Files.isDirectory(versions), "PostgreSQL is not installed (Debian: apt-get install postgresql)");
        try (var installed = Files.list(versions)) {
            return installed
                    .map(version -> version.resolve("bin"))
                    .filter(bin -> Files.exists(bin.resolve("initdb")))
                    .max(Comparator.naturalOrder())
                    .orElseThrow(() -> Prerequisites.skip(
                            "PostgreSQL's server is not installed (Debian: apt-get install postgresql)"));
        }
    }

    String name() {
        return name;
    }

    String scope() {
        return scope;
    }

    Path directory() {
        return directory;
    }

    Path config() {
        return directory.resolve("patroni.yml");
    }

    int apiPort() {
        return port + 1;
    }

    /// The output of a statement; empty if it fails.
    Optional<String> sql(String statement) throws IOException {
        Command psql = Command.run(
                directory,
                programs().resolve("psql").toString(),
                "-XAtq",
                "-h",
                "127.0.0.1",
                "-p",
                "" + port,
                "-U",
                "postgres",
                "-c",
                statement);
        return psql.exitCode() == 0 ? Optional.of(psql.output().strip()) : Optional.empty();
    }

    /// Waits until a statement has this output.
    void await(String statement, String output) {
        try {
            Eventually.polling(name + " to return '" + output + "' for " + statement, Duration.ofSeconds(1))
                    .atMost(Duration.ofMinutes(3))
                    .until(() -> sql(statement).equals(Optional.of(output)));
        } catch (RuntimeException e) {
            throw new AssertionError(process.output(), e);
        }
    }

    /// Ends Patroni and PostgreSQL at once, as a crash of their machine does.
    @Override
    public void close() throws IOException {
        process.kill();
        Path pid = directory.resolve("data/postmaster.pid");
        if (Files.exists(pid)) {
            ProcessHandle.of(Long.parseLong(Files.readAllLines(pid).getFirst())).ifPresent(postmaster -> {
                List<ProcessHandle> backends = postmaster.descendants().toList();
                postmaster.destroyForcibly();
                backends.forEach(ProcessHandle::destroyForcibly);
            });
            Files.deleteIfExists(pid);
        }
    }
}
