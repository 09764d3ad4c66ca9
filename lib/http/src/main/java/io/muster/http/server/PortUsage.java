package io.muster.http.server;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.common.admission.Body;
import io.muster.common.admission.ConnectionShares;
import io.muster.common.admission.MemoryPool;
import io.muster.common.admission.RequestMemory;
import io.muster.common.admission.RequestStages;
import io.muster.common.os.HeapShare;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The usage of a client port, compared with its limits. May be used from any thread.
public final class PortUsage {
    private static final Logger LOG = LoggerFactory.getLogger(PortUsage.class);

    private static final int FEW_CONNECTIONS = 100;

    private static final int SIDE_HEADER_BYTES = 16 << 10;

    // A v2 body is in memory up to five times while it is parsed, and so are headers.
    private static final int PARSED_COPIES = 5;

    // The bytes, their parsed form, and the decoded text of JSON or of a form.
    private static final int BODY_COPIES = 3;

    final Limit connections;
    final Limit headBytes;

    /// Null if the port rejects new connections when it is full.
    final @Nullable RecentConnections recent;

    /// The bodies of callers that may not write. They have their own budget, so they cannot displace permitted writes.
    final Limit unauthorizedBodyBytes;

    /// The requests of the v3 API, whose callers are not known yet. They cannot displace v2's permitted writes either.
    public final Limit v3BodyBytes;

    /// Where the requests of the v3 API arrive, and then wait for [#v3BodyBytes].
    public final RequestStages v3Requests;

    /// Input that has arrived before its request has memory, or before its route has read it.
    public final Limit waitingBytes;

    public final Limit watches;
    public final Limit pendingWrites;
    public final Limit bodyBytes;

    /// The memory of responses and pages, from when they are built until their client has read them.
    public final Limit responseBytes;

    /// What the budgets in bytes draw on.
    public final MemoryPool memory;

    public final OpenTransfers transfers = new OpenTransfers();

    private final ClientLimits limits;
    private final int surplusMax;
    private final AtomicInteger surplus = new AtomicInteger();
    private final Set<Connection> surplusOfOthers = ConcurrentHashMap.newKeySet();
    private final Counter largeHeads;
    private final Counter largeBodies;
    private final Counter slowClients;

    /// @param meters the registry for usage, limits and rejections
    public PortUsage(ClientLimits limits, MeterRegistry meters) {
        this(limits, MemoryPool.unlimited(), meters, null);
    }

    private PortUsage(
            ClientLimits limits, MemoryPool memory, MeterRegistry meters, @Nullable RecentConnections recent) {
        this.memory = memory;
        this.recent = recent;
        this.limits = limits;
        this.surplusMax = FileDescriptors.ofProcess().surplusConnections(limits.connections());
        this.connections = new Limit("connections", limits.connections(), meters);
        this.watches = new Limit("watches", limits.watches(), meters);
        this.pendingWrites = new Limit("pending-writes", limits.pendingWrites(), meters);
        this.bodyBytes = bodies("body-bytes", limits, memory.urgentWork(PARSED_COPIES), meters);
        this.unauthorizedBodyBytes = bodies("unauthorized-body-bytes", limits, memory.lasting(BODY_COPIES), meters);
        this.v3BodyBytes = bodies("v3-body-bytes", limits, memory.work(BODY_COPIES), meters);
        long forArrivals = HeapShare.ARRIVING_REQUESTS.bytes();
        Limit arrivingBytes = new Limit(
                "arriving-request-bytes",
                "its limit of " + forArrivals + " bytes for arriving requests",
                forArrivals,
                meters);
        this.v3Requests =
                RequestStages.waiting(arrivingBytes, v3BodyBytes, limits.singleBodyBytes(), limits.patience());
        reportWaiting("arriving-request-bytes", v3Requests.arrival(), meters);
        reportWaiting("v3-body-bytes", v3Requests.heap(), meters);
        this.waitingBytes =
                share("waiting-input-bytes", "waiting requests", HeapShare.WAITING_INPUT, memory.lasting(1), meters);
        this.responseBytes = share("response-bytes", "responses", HeapShare.RESPONSES, memory.responses(), meters);
        long forHeads = Math.max(HeapShare.LARGE_HEADERS.bytes(), 2L * limits.headerBytes());
        this.headBytes = new Limit(
                "total-header-bytes",
                "its limit of " + forHeads + " bytes for large headers",
                forHeads,
                forHeads > HeapShare.LARGE_HEADERS.bytes() ? null : memory.lasting(PARSED_COPIES),
                meters);
        this.largeHeads = Limit.refusals("header-bytes", meters);
        this.largeBodies = Limit.refusals("request-bytes", meters);
        this.slowClients = Limit.refusals("client-timeout", meters);
    }

    /// The usage of a new port. As in etcd, the number of connections is limited by the system's file
    /// descriptors.
    ///
    /// @param meters the registry for usage, limits and rejections
    public static PortUsage ofPort(ClientLimits limits, MeterRegistry meters) {
        long most = FileDescriptors.ofProcess().clientConnections(0);
        return new PortUsage(limits.withConnections(openable(limits.connections(), most)), meters);
    }

    /// The usage of a member's client port, which leaves `storeDescriptors` to the v3 store.
    public static PortUsage ofPort(ClientLimits limits, int storeDescriptors, MemoryPool memory, MeterRegistry meters) {
        long most = FileDescriptors.ofProcess().clientConnections(storeDescriptors);
        Limit.report("client-memory-bytes", memory.all(), meters);
        return new PortUsage(limits.withConnections(openable(limits.connections(), most)), memory, meters, null);
    }

    /// A limit of a share of the heap.
    ///
    /// @param label of its metrics
    /// @param use what a rejection says that it is for
    public static Limit share(String label, String use, HeapShare share, MemoryPool.Draw draw, MeterRegistry meters) {
        long bytes = share.bytes();
        return new Limit(label, "its limit of " + bytes + " bytes for " + use, bytes, draw, meters);
    }

    /// The usage of a proxy's client port.
    public static PortUsage ofProxyPort(ClientLimits limits, MeterRegistry meters) {
        long most = FileDescriptors.ofProcess().proxyConnections();
        return new PortUsage(limits.withConnections(openable(limits.connections(), most)), meters);
    }

    /// The usage of a metrics or peer port. It shares nothing with the client port, so it serves when that is full.
    public static PortUsage ofSidePort(Duration clientTimeout) {
        int connections = FileDescriptors.ofProcess().sideConnections();
        return new PortUsage(
                new ClientLimits(connections, 0, 0, 2L * Body.DEFAULT_BYTES, SIDE_HEADER_BYTES, clientTimeout),
                MemoryPool.unlimited(),
                new CompositeMeterRegistry(),
                new RecentConnections(connections));
    }

    /// The shares of the client connection that carries a request.
    public static ConnectionShares sharesOf(Request request) {
        return sharesOf(request.getConnectionMetaData().getConnection().getEndPoint());
    }

    static ConnectionShares sharesOf(EndPoint endPoint) {
        return endPoint instanceof StreamEndPoint stream ? stream.carrier().shares : ConnectionShares.NONE;
    }

    /// Responds to a request on a surplus connection, which is then closed.
    ///
    /// @return whether it was one
    public boolean refuses(Request request, Response response, Callback callback) {
        if (!VerbatimConnection.isSurplus(request)) {
            return false;
        }
        response.getHeaders().put(HttpHeader.CONNECTION, "close");
        connections.refuse(response, callback);
        return true;
    }

    /// The message for a client whose surplus connection does not speak HTTP/1.1; empty when it has a place.
    public Optional<String> refusal(Connection connection) {
        return surplusOfOthers.contains(connection) ? Optional.of(connections.refusal()) : Optional.empty();
    }

    /// Whether an open connection of any protocol is beyond the limit.
    public boolean isSurplus(Connection connection) {
        return connection instanceof VerbatimConnection http ? http.isSurplus() : surplusOfOthers.contains(connection);
    }

    /// Counts a surplus connection, which stays open until it is rejected; false when there are too many even
    /// of those.
    boolean beginSurplus() {
        if (surplus.incrementAndGet() <= surplusMax) {
            return true;
        }
        surplus.decrementAndGet();
        return false;
    }

    void endSurplus() {
        surplus.decrementAndGet();
    }

    /// Counts a connection in the place of the one before it, until it closes.
    void passPlaceTo(Connection next, boolean isSurplus) {
        if (isSurplus) {
            surplusOfOthers.add(next);
        }
        next.addEventListener(new Connection.Listener() {
            @Override
            public void onClosed(Connection closed) {
                if (isSurplus) {
                    surplusOfOthers.remove(closed);
                    endSurplus();
                } else {
                    connections.leave();
                }
            }
        });
    }

    int headerBytes() {
        return limits.headerBytes();
    }

    /// The client timeout.
    public Duration patience() {
        return limits.patience();
    }

    void bodyWasTooLarge() {
        largeBodies.increment();
    }

    public void clientWasTooSlow() {
        slowClients.increment();
    }

    /// Counts a request that Jetty has rejected with this status.
    void refusedByJetty(int status) {
        if (status == HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431 || status == HttpStatus.URI_TOO_LONG_414) {
            largeHeads.increment();
        }
    }

    private static void reportWaiting(String label, RequestMemory stage, MeterRegistry meters) {
        Gauge.builder("muster_limit_waiting", stage, RequestMemory::waiting)
                .description("How many requests wait, by limit.")
                .tag("limit", label)
                .register(meters);
    }

    // The pool would undo a flag that raises the limit.
    private static Limit bodies(String label, ClientLimits limits, MemoryPool.Draw draw, MeterRegistry meters) {
        long most = limits.bodyBytes();
        boolean raised = most > ClientLimits.bodyBytesOfHeap();
        return new Limit(label, "--max-body-bytes=" + most, most, raised ? null : draw, meters);
    }

    private static int openable(int connections, long most) {
        if (connections <= most) {
            return connections;
        }
        // Without an explicit number, an ordinary limit is no reason for a warning at each start.
        LOG.atLevel(
                        connections == ClientLimits.DEFAULT.connections() && most >= FEW_CONNECTIONS
                                ? Level.DEBUG
                                : Level.WARN)
                .log(
                        "file descriptor limit[{}] of this process allows {} client connections, not {}; raise it, or set"
                                + " --max-connections",
                        FileDescriptors.ofProcess().limit(),
                        most,
                        connections);
        return (int) most;
    }
}
