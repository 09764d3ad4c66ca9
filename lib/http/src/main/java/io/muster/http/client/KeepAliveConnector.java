package io.muster.http.client;

import io.muster.host.process.KeepAlive;
import java.io.IOException;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SelectableChannel;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/// A connector whose connections use keep-alive packets. It detects a server that disappeared after a minute,
/// even though a response may take days. The packets also keep devices in between, such as a NAT, from
/// dropping the connection.
public final class KeepAliveConnector extends ClientConnector {
    /// @param tls the TLS of connections to `https` URLs
    public KeepAliveConnector(SslContextFactory.Client tls) {
        setSelectors(1);
        setSslContextFactory(tls);
    }

    @Override
    protected void configure(SelectableChannel selectable) throws IOException {
        super.configure(selectable);
        if (selectable instanceof NetworkChannel channel) {
            KeepAlive.of(channel);
        }
    }
}
