package io.muster.api.v3.port;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;

/// A gRPC connection that the heap has no room for. Even a status would need the objects of HTTP/2.
final class ClosingConnection extends AbstractConnection implements Connection.UpgradeTo {
    ClosingConnection(EndPoint endPoint, Executor executor) {
        super(endPoint, executor);
    }

    @Override
    public void onUpgradeTo(ByteBuffer more) {
        // never read
    }

    @Override
    public void onOpen() {
        super.onOpen();
        close();
    }

    @Override
    public void onFillable() {
        close();
    }
}
