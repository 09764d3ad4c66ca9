package io.muster.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import io.muster.testing.TcpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster on loopback with a static list of members. It starts our server and the real etcd alike.
public final class StaticCluster implements AutoCloseable {
    private static final Duration FORMING_LIMIT = Duration.ofMinutes(2);

    private List<String> program;
    private final Path directory;
    private final @Nullable Path secrets;
    private final @Nullable MutualTls mutual;
    private final int size;
    private final int firstPort;
    private final List<ServerProcess> members = new ArrayList<>();
    private final List<TcpRelay> relays = new ArrayList<>();

    private StaticCluster(
            List<String> program,
            Path directory,
            @Nullable Path secrets,
            @Nullable MutualTls mutual,
            int size,
            Duration roundTrip) {
        this.program = program;
        this.directory = directory;
        this.secrets = secrets;
        this.mutual = mutual;
        this.size = size;
        this.firstPort = Ports.free(3 * size);
        for (int i = 0; i < size && roundTrip.isPositive(); i++) {
            try {
                relays.add(new TcpRelay(0, URI.create(peerUrl(i)).getPort()).delay(roundTrip.dividedBy(2)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        for (int i = 0; i < size; i++) {
            members.add(launch(i, Map.of()));
        }
    }

    /// Starts `size` members, and waits until each is healthy.
    ///
    /// @param program the executable and its own flags
    /// @param directory the directory for data and logs
    public static StaticCluster start(List<String> program, Path directory, int size) {
        return startDistant(program, directory, size, Duration.ZERO);
    }

    /// Starts a cluster with this round-trip time between its members.
    public static StaticCluster startDistant(List<String> program, Path directory, int size, Duration roundTrip) {
        return awaited(new StaticCluster(program, directory, null, null, size, roundTrip));
    }

    /// Starts a cluster with TLS between members, and with a TLS port for clients beside the plain one.
    ///
    /// @param secrets a directory with a self-signed `cert.pem` for 127.0.0.1, and its `key.pem`
    public static StaticCluster startSecured(List<String> program, Path directory, Path secrets, int size) {
        return awaited(new StaticCluster(program, directory, secrets, null, size, Duration.ZERO));
    }

    /// Starts a cluster that has no plain port.
    public static StaticCluster startMutual(List<String> program, Path directory, MutualTls tls, int size) {
        return awaited(new StaticCluster(program, directory, null, tls, size, Duration.ZERO));
    }

    private static StaticCluster awaited(StaticCluster cluster) {
        try {
            cluster.awaitHealthy();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /// The flags that a member and a restore of its data have in common.
    public List<String> identityFlags(int member) {
        String name = "member" + member;
        String peers = IntStream.range(0, size)
                .mapToObj(i -> "member" + i + "=" + advertisedPeerUrl(i))
                .collect(Collectors.joining(","));
        return List.of(
                "--name",
                name,
                "--data-dir",
                directory.resolve(name).toString(),
                "--initial-advertise-peer-urls",
                advertisedPeerUrl(member),
                "--initial-cluster",
                peers);
    }

    private ServerProcess launch(int member, Map<String, String> variables) {
        List<String> command = new ArrayList<>(program);
        command.addAll(identityFlags(member));
        command.addAll(List.of(
                "--listen-client-urls",
                        secrets == null ? clientUrl(member) : clientUrl(member) + "," + securedUrl(member),
                "--advertise-client-urls", clientUrl(member),
                "--listen-peer-urls", peerUrl(member)));
        if (secrets != null) {
            String certificate = secrets.resolve("cert.pem").toString();
            String key = secrets.resolve("key.pem").toString();
            command.addAll(List.of("--cert-file", certificate, "--key-file", key));
            command.addAll(List.of("--peer-cert-file", certificate, "--peer-key-file", key));
            command.addAll(List.of("--peer-trusted-ca-file", certificate, "--peer-client-cert-auth"));
        }
        if (mutual != null) {
            command.addAll(mutual.flags().apply(member));
        }
        return ServerProcess.start("member" + member, directory, variables, command);
    }

    /// The client URL of a member.
    public String clientUrl(int member) {
        return (mutual == null ? "http" : "https") + "://127.0.0.1:" + (firstPort + 2 * member);
    }

    /// The client URL of a member with TLS, if it has one.
    public String securedUrl(int member) {
        return "https://127.0.0.1:" + (firstPort + 2 * size + member);
    }

    private String peerUrl(int member) {
        return (secrets == null && mutual == null ? "http" : "https") + "://127.0.0.1:" + (firstPort + 2 * member + 1);
    }

    private String advertisedPeerUrl(int member) {
        return relays.isEmpty() ? peerUrl(member) : relays.get(member).url();
    }

    public int size() {
        return members.size();
    }

    /// A client of one member.
    public V2Client client(int member) {
        return mutual == null ? new V2Client(clientUrl(member)) : new V2Client(clientUrl(member), mutual.client());
    }

    /// A client of the leading member. Waits until there is one.
    public V2Client leaderClient() {
        return client(leader());
    }

    public ServerProcess process(int member) {
        return members.get(member);
    }

    /// The processor time of all running members so far.
    public Duration processorTime() {
        Duration sum = Duration.ZERO;
        try {
            for (ServerProcess member : members) {
                sum = member.isAlive() ? sum.plus(ProcessStats.processorTime(member.pid())) : sum;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sum;
    }

    /// The resident memory of the largest member, in MiB.
    public double largestResidentMegabytes() throws IOException {
        long largest = 0;
        for (ServerProcess member : members) {
            largest = Math.max(largest, ProcessStats.residentBytes(member.pid()));
        }
        return largest / (double) (1 << 20);
    }

    /// Waits until every member is healthy.
    public void awaitHealthy() {
        for (int i = 0; i < members.size(); i++) {
            awaitHealthy(i);
        }
    }

    /// Waits until one member is healthy.
    public void awaitHealthy(int member) {
        Eventually.await("member" + member + " in " + directory + " to be healthy", FORMING_LIMIT, () -> {
            process(member).requireAlive();
            return client(member).healthy();
        });
    }

    /// The number of the leading member. Waits until there is one.
    public int leader() {
        return Eventually.await("a leader", FORMING_LIMIT, this::leaderNow, member -> member >= 0);
    }

    private int leaderNow() throws Exception {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).isAlive() && leads(client(i))) {
                return i;
            }
        }
        return -1;
    }

    // v2 comes first, because a v3 call makes Muster load its v3 classes.
    private static boolean leads(V2Client member) throws IOException {
        if (member.get("/v2/stats/self").status() != HttpURLConnection.HTTP_NOT_FOUND) {
            return member.leads();
        }
        JsonNode status = member.postJson("/v3/maintenance/status", "{}").json();
        return status.has("leader") && status.path("leader").equals(status.at("/header/member_id"));
    }

    /// Lets all members restart as another program, with the same flags and data.
    public void become(List<String> other) {
        program = other;
    }

    /// Restarts a member with its data.
    public void restart(int member) {
        restart(member, Map.of());
    }

    /// Restarts a member with its data and these environment variables.
    public void restart(int member, Map<String, String> variables) {
        members.set(member, launch(member, variables));
    }

    @Override
    public void close() {
        members.parallelStream().forEach(ServerProcess::close);
        try {
            for (TcpRelay relay : relays) {
                relay.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
