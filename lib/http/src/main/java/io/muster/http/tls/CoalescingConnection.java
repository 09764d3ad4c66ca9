package io.muster.http.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.SslConnectionFactory;

/// Sends consecutive handshake records in one write. Jetty writes each separately, and each write wakes the client.
final class CoalescingConnection extends SslConnection {
    CoalescingConnection(SslConnectionFactory factory, Connector connector, EndPoint endPoint, SSLEngine engine) {
        super(
                connector.getByteBufferPool(),
                connector.getExecutor(),
                factory.getSslContextFactory(),
                endPoint,
                engine,
                factory.isDirectBuffersForEncryption(),
                factory.isDirectBuffersForDecryption());
    }

    @Override
    protected SSLEngineResult wrap(SSLEngine engine, ByteBuffer[] input, ByteBuffer output) throws SSLException {
        SSLEngineResult result = engine.wrap(input, output);
        if (result.getStatus() != Status.OK
                || result.getHandshakeStatus() != HandshakeStatus.NEED_WRAP
                || result.bytesProduced() == 0) {
            return result;
        }
        SSLEngineResult rest = wrap(engine, input, output);
        // If the next record does not fit, Jetty writes the earlier ones and asks again.
        return new SSLEngineResult(
                rest.getStatus() == Status.BUFFER_OVERFLOW ? Status.OK : rest.getStatus(),
                rest.getHandshakeStatus(),
                result.bytesConsumed() + rest.bytesConsumed(),
                result.bytesProduced() + rest.bytesProduced());
    }
}
