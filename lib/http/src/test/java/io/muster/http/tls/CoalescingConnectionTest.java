package io.muster.http.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.common.tls.TlsFiles;
import io.muster.keyspace.fixture.TestAuthority;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoalescingConnectionTest {
    /// @param spare the room in the buffer beyond one record of the maximum size
    @ParameterizedTest
    @CsvSource({"1000, NEED_UNWRAP", "0, NEED_WRAP"})
    void wrapsAsManyHandshakeRecordsAsFit(int spare, HandshakeStatus next, @TempDir Path directory) throws Exception {
        Path certificate = directory.resolve("cert.pem");
        Path key = directory.resolve("key.pem");
        new TestAuthority("ca").issue("server", "EC").write(certificate, key, true);
        SSLContext context = new TlsFiles(certificate, key, List.of()).unverifiedContext();
        SSLEngine client = context.createSSLEngine();
        client.setUseClientMode(true);
        SSLEngine server = context.createSSLEngine();
        server.setUseClientMode(false);
        int size = server.getSession().getPacketBufferSize();
        ByteBuffer hello = ByteBuffer.allocate(size);
        client.wrap(ByteBuffer.allocate(0), hello);
        server.unwrap(hello.flip(), ByteBuffer.allocate(size));
        server.getDelegatedTask().run();
        var connection = new CoalescingConnection(
                new SslConnectionFactory(), new LocalConnector(new Server()), new ByteArrayEndPoint(), server);
        ByteBuffer output = ByteBuffer.allocate(size + spare);

        SSLEngineResult result = connection.wrap(server, new ByteBuffer[] {ByteBuffer.allocate(0)}, output);

        assertEquals(Status.OK, result.getStatus());
        assertEquals(next, result.getHandshakeStatus());
        assertEquals(output.position(), result.bytesProduced());
    }
}
