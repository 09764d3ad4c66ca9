package io.muster.grpc;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;

/// A [GrpcPort] behind a Jetty connector on a free loopback port. It admits every call.
record TestPort(Server jetty, GrpcPort grpc, InetSocketAddress address) implements AutoCloseable {
    static TestPort start(Services services) {
        GrpcPort grpc = new GrpcPort(
                () -> services,
                new GrpcPort.Limits(8 << 10, 1 << 20, 100),
                (_, _, _) -> new Entrance.Entry.Admitted(_ -> {}));
        Server jetty = new Server();
        ServerConnector connector = new ServerConnector(jetty, new HttpConnectionFactory(), new Upgrade(grpc));
        InetAddress loopback = InetAddress.getLoopbackAddress();
        connector.setHost(loopback.getHostAddress());
        jetty.addConnector(connector);
        LifeCycle.start(jetty);
        return new TestPort(jetty, grpc, new InetSocketAddress(loopback, connector.getLocalPort()));
    }

    @Override
    public void close() {
        grpc.close();
        LifeCycle.stop(jetty);
    }

    private static final class Upgrade extends AbstractConnectionFactory implements ConnectionFactory.Upgrading {
        private final GrpcPort grpc;

        Upgrade(GrpcPort grpc) {
            super("h2c");
            this.grpc = grpc;
        }

        @Override
        public Connection newConnection(Connector connector, EndPoint endPoint) {
            return configure(grpc.connect(endPoint, connector.getExecutor()), connector, endPoint);
        }

        @Override
        public Connection upgradeConnection(
                Connector connector, EndPoint endPoint, MetaData.Request request, HttpFields.Mutable response) {
            return newConnection(connector, endPoint);
        }
    }
}
