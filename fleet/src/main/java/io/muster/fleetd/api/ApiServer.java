package io.muster.fleetd.api;

import io.muster.common.admission.Nesting;
import io.muster.common.tls.UnusableTls;
import io.muster.fleet.store.KeyspaceUnavailable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.util.VirtualThreads;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/// The sockets of the API. It is small on purpose: the daemon idles on every machine.
public final class ApiServer implements AutoCloseable {
    private static final Pattern VERSIONED = Pattern.compile("/(?:fleet/v1|v1-alpha)(?<rest>/.*)?");
    private static final int THREADS_MAX = 16;
    private static final int THREADS_MIN = 2;

    private final Server server;
    private final HttpConnectionFactory http;
    private final Entrance entrance;
    private final Bodies bodies = new Bodies();
    private final SlowClients slowClients;
    private volatile FleetApi api;
    private volatile Access access;

    /// @throws UnusableTls naming the file
    public ApiServer(FleetApi api, Access access) throws UnusableTls {
        this.api = api;
        this.access = access;
        QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX, THREADS_MIN);
        // an answer may wait for another machine, and must not keep others waiting
        threads.setVirtualThreadsExecutor(VirtualThreads.getDefaultVirtualThreadsExecutor());
        this.server = new Server(threads);
        this.slowClients = new SlowClients(server);
        HttpConfiguration configuration = new HttpConfiguration();
        configuration.setSendServerVersion(false);
        // names are checked where they are used, and refused with the API's own words
        configuration.setUriCompliance(UriCompliance.UNSAFE);
        this.http = new HttpConnectionFactory(configuration);
        this.entrance = new Entrance(http);
        entrance.secure(access.tls());
        server.setHandler(new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                respond(response, callback, answer(request));
                return true;
            }
        });
    }

    /// Lets others in from now on, on the same sockets.
    ///
    /// @throws UnusableTls naming the file; nothing has changed then
    public void admit(Access others) throws UnusableTls {
        entrance.secure(others.tls());
        access = others;
    }

    /// Sets the timeout for slow clients.
    public void clientTimeout(Duration timeout) {
        slowClients.timeout(timeout);
    }

    /// Answers by another API from now on.
    public void answerBy(FleetApi other) {
        api = other;
    }

    /// Adds a TCP address to listen on.
    public void listen(InetSocketAddress address) {
        ServerConnector connector = new ServerConnector(server, 0, 1, entrance, http);
        connector.setHost(address.getHostString());
        connector.setPort(address.getPort());
        server.addConnector(connector);
    }

    /// Adds a unix socket to listen on, whose mode says who may use the API.
    public void listen(Path socket) {
        listen(socket, http);
    }

    /// Adds a unix socket, for this user only, that gets what arrived at TCP sockets.
    public void listenForForwarded(Path socket) throws IOException {
        if (Files.isRegularFile(socket) || Files.isDirectory(socket)) {
            throw new IOException(socket + " is no socket: remove it, or name another path");
        }
        Files.createDirectories(socket.toAbsolutePath().getParent());
        // left over from a process that was killed
        Files.deleteIfExists(socket);
        UnixDomainServerConnector connector = listen(socket, entrance, http);
        connector.addEventListener(new LifeCycle.Listener() {
            @Override
            public void lifeCycleStarted(LifeCycle started) {
                try {
                    Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
    }

    private UnixDomainServerConnector listen(Path socket, ConnectionFactory... protocols) {
        UnixDomainServerConnector connector = new UnixDomainServerConnector(server, 0, 1, protocols);
        connector.setUnixDomainPath(socket);
        server.addConnector(connector);
        return connector;
    }

    /// Listens on the socket that the process has as standard input, which works once in a process.
    public void listenOnInherited() throws IOException {
        if (!(System.inheritedChannel() instanceof ServerSocketChannel socket)) {
            throw new IOException("stdin is not a listening socket: the socket unit needs ListenStream=");
        }
        if (socket.getLocalAddress() instanceof UnixDomainSocketAddress) {
            UnixDomainServerConnector connector = new UnixDomainServerConnector(server, 0, 1, http);
            connector.setInheritChannel(true);
            server.addConnector(connector);
        } else {
            ServerConnector connector = new ServerConnector(server, 0, 1, entrance, http);
            connector.open(socket);
            server.addConnector(connector);
        }
    }

    /// Begins to answer.
    public void start() throws IOException {
        try {
            slowClients.extendIdleTimeouts();
            server.start();
            slowClients.start();
        } catch (Exception e) {
            throw new IOException("the API cannot listen: " + e.getMessage(), e);
        }
    }

    /// The port of the first TCP address.
    public int port() {
        return Stream.of(server.getConnectors())
                .flatMap(connector -> connector instanceof ServerConnector tcp ? Stream.of(tcp) : Stream.empty())
                .findFirst()
                .map(ServerConnector::getLocalPort)
                .orElseThrow();
    }

    @Override
    public void close() {
        try {
            server.stop();
        } catch (Exception e) {
            throw new IllegalStateException("the API did not stop", e);
        }
    }

    private ApiAnswer answer(Request request) {
        boolean fromElsewhere =
                request.getConnectionMetaData().getConnector().getConnectionFactory(Entrance.class) != null;
        Optional<String> refusal = access.refusal(request, fromElsewhere);
        if (refusal.isPresent()) {
            return ApiAnswer.error(403, refusal.get());
        }
        String path = Optional.ofNullable(request.getHttpURI().getPath()).orElse("/");
        if (Nesting.isTooDeep(path)) {
            return ApiAnswer.error(400, Nesting.DEEP_PATH);
        }
        Matcher versioned = VERSIONED.matcher(path);
        if (!versioned.matches()) {
            return ApiAnswer.error(path.equals("/") ? 405 : 404, "");
        }
        String rest = Optional.ofNullable(versioned.group("rest")).orElse("");
        try {
            List<String> parts = Stream.of(rest.split("/", -1))
                    .skip(1)
                    .map(part -> URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8))
                    .toList();
            Map<String, List<String>> query = Request.extractQueryParameters(request).stream()
                    .collect(Collectors.toMap(Fields.Field::getName, Fields.Field::getValues));
            var route = FleetApi.route(request.getMethod(), parts);
            return bodies.read(
                    request,
                    route.route().body(),
                    body -> api.answer(
                            route.target(),
                            new ApiRequest(
                                    request.getMethod(),
                                    parts,
                                    query,
                                    request.getHeaders().getValuesList(HttpHeader.CONTENT_TYPE),
                                    body)));
        } catch (IllegalArgumentException e) {
            return ApiAnswer.error(400, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return ApiAnswer.error(400, "unable to read body: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ApiAnswer.error(503, "fleetd is stopping");
        }
    }

    private static void respond(Response response, Callback callback, ApiAnswer answer) {
        response.setStatus(answer.status());
        response.getHeaders().put(HttpHeader.SERVER, "fleetd/1.0.0");
        if (!answer.type().isEmpty()) {
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, answer.type());
        }
        try {
            OutputStream out = new ResponseStream(response);
            answer.body().writeTo(out);
            // not closed after a failure, or a truncated response would look complete
            out.close();
            callback.succeeded();
        } catch (IOException | KeyspaceUnavailable e) {
            callback.failed(e);
        }
    }
}
