package io.muster.keyspace.server;

import io.muster.common.os.ServiceCondition.Level;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.wire.MembersJson;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// Whole servers on real ports, each started from a command line, and a client of their HTTP API.
final class Servers implements AutoCloseable {
    private final Path root;
    private final HttpClient http;
    private final List<RunningServer> running = new CopyOnWriteArrayList<>();

    Servers(Path root) {
        this(root, HttpClient.newHttpClient());
    }

    /// @param http closed with this
    Servers(Path root, HttpClient http) {
        this.root = root;
        this.http = http;
    }

    /// What one server is called and where it is.
    record Place(String scheme, String name, Path dataDir, int client, int peer) {
        /// The flags of a member here.
        List<String> flags(String... more) {
            List<String> flags = new ArrayList<>(List.of(
                    "--name=" + name,
                    "--data-dir=" + dataDir,
                    "--listen-client-urls=" + clientUrl(),
                    "--advertise-client-urls=" + clientUrl(),
                    "--listen-peer-urls=" + peerUrl(),
                    "--initial-advertise-peer-urls=" + peerUrl()));
            flags.addAll(List.of(more));
            return flags;
        }

        /// The flags of etcd 0.4 for a machine here.
        List<String> v04Flags(String... more) {
            List<String> flags = new ArrayList<>(List.of(
                    "--compat=0.4",
                    "-name=" + name,
                    "-data-dir=" + dataDir,
                    "-addr=127.0.0.1:" + client,
                    "-bind-addr=127.0.0.1",
                    "-peer-addr=127.0.0.1:" + peer,
                    "-peer-bind-addr=127.0.0.1"));
            flags.addAll(List.of(more));
            return flags;
        }

        String peerUrl() {
            return scheme + "://127.0.0.1:" + peer;
        }

        String clientUrl() {
            return scheme + "://127.0.0.1:" + client;
        }

        Place secured() {
            return new Place("https", name, dataDir, client, peer);
        }

        /// As `--initial-cluster` has it.
        String listed() {
            return name + "=" + peerUrl();
        }

        Place withData(Path other) {
            return new Place(scheme, name, other, client, peer);
        }
    }

    Place place(String name) {
        return new Place("http", name, root.resolve(name), Ports.free(), Ports.free());
    }

    KeyspaceServer start(Place place, String... more) throws StartFailure, InterruptedException {
        KeyspaceServer server = (KeyspaceServer) RunningServer.start(ServerConfig.parse(place.flags(more), Map.of()));
        running.add(server);
        return server;
    }

    /// Starts a server from a whole command line.
    RunningServer start(List<String> flags, Map<String, String> variables) throws StartFailure, InterruptedException {
        RunningServer server = RunningServer.start(ServerConfig.parse(flags, variables));
        running.add(server);
        return server;
    }

    /// Starts a proxy that looks at the members five times a second.
    ProxyServer startProxy(Place place, String... more) throws StartFailure, InterruptedException {
        List<String> flags = new ArrayList<>(List.of(
                "--data-dir=" + place.dataDir(),
                "--listen-client-urls=" + place.clientUrl(),
                "--proxy-refresh-interval=200",
                "--proxy-failure-wait=200"));
        flags.addAll(List.of(more));
        RunningServer node = RunningServer.start(ServerConfig.parse(flags, Map.of()));
        running.add(node);
        return switch (node) {
            case ProxyServer proxy -> proxy;
            case KeyspaceServer _, StandbyServer _ ->
                throw new IllegalStateException(node + " where a proxy was meant");
        };
    }

    HttpResponse<String> send(String method, Place to, String path, String type, String body)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create(to.clientUrl() + path))
                        .header("Content-Type", type)
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    HttpResponse<String> get(String url) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url)).build());
    }

    HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        return http.send(request, BodyHandlers.ofString());
    }

    int put(Place to, String key, String value) throws IOException, InterruptedException {
        return send("PUT", to, "/v2/keys" + key, "application/x-www-form-urlencoded", "value=" + value)
                .statusCode();
    }

    /// Waits until these members count toward a quorum. One that has missed the first election does so only after
    /// the others have committed a write of its own.
    static void awaitCounted(KeyspaceServer... members) {
        for (KeyspaceServer member : members) {
            Eventually.await("a member that counts", () -> member.condition().level() == Level.OK);
        }
    }

    /// Adds a member, and tells its id.
    long add(Place via, String peerUrl) throws IOException, InterruptedException {
        HttpResponse<String> added =
                send("POST", via, "/v2/members", "application/json", "{\"peerURLs\":[\"" + peerUrl + "\"]}");
        if (added.statusCode() != 201) {
            throw new IllegalStateException("adding " + peerUrl + " was answered " + added.body());
        }
        return MembersJson.readMember(added.body().getBytes(StandardCharsets.UTF_8))
                .id();
    }

    List<MemberInfo> members(Place of) throws IOException, InterruptedException {
        return MembersJson.read(get(of.clientUrl() + "/v2/members").body().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        running.forEach(RunningServer::close);
        http.close();
    }
}
