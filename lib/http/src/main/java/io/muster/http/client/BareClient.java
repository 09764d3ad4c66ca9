package io.muster.http.client;

import java.time.Duration;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/// A Jetty client without Jetty's additions: it follows no redirects by itself, keeps no cookies, and sends
/// only the given headers.
public final class BareClient {
    // Members close connections that were idle for five minutes. A request must not be sent at that moment.
    private static final long IDLE_MAX_MILLIS = 60_000;

    private BareClient() {}

    /// A client that is not started yet.
    ///
    /// @param name the name of its threads
    public static HttpClient over(SslContextFactory.Client tls, String name, Duration connectLimit) {
        HttpClient client = new HttpClient(new HttpClientTransportOverHTTP(new KeepAliveConnector(tls)));
        QueuedThreadPool threads = new QueuedThreadPool(32, 2);
        threads.setName(name);
        threads.setDaemon(true);
        client.setExecutor(threads);
        client.setConnectTimeout(connectLimit.toMillis());
        client.setIdleTimeout(IDLE_MAX_MILLIS);
        client.setFollowRedirects(false);
        client.setUserAgentField(null);
        client.setHttpCookieStore(new HttpCookieStore.Empty());
        // Every open watch and every pending response holds a connection.
        client.setMaxConnectionsPerDestination(Integer.MAX_VALUE >> 8);
        client.setMaxRequestsQueuedPerDestination(Integer.MAX_VALUE >> 8);
        // If a server closes the connection while a write is in progress, Jetty returns the buffer of that
        // write too early. With a pool, the next request would get the same buffer and be corrupted.
        client.setByteBufferPool(new ByteBufferPool.NonPooling());
        return client;
    }
}
