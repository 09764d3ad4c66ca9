package io.muster.member.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LinkWriterTest {
    private static final int SOCKET_BYTES = 16 << 10;
    private static final int FRAMES = 100;

    @Test
    @Timeout(60)
    void reusedFramesArriveWholeAlthoughTheSocketIsFull() throws IOException {
        try (Selector selector = Selector.open();
                ServerSocketChannel server = ServerSocketChannel.open()
                        .setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BYTES)
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel sender = SocketChannel.open(server.getLocalAddress());
                SocketChannel receiver = server.accept()) {
            sender.setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BYTES).configureBlocking(false);
            receiver.configureBlocking(false);
            LinkWriter writer = new LinkWriter(
                    new LinkChannel.Plain(sender), selector, new FrameQueue(() -> 1), Duration.ofMinutes(1));
            writer.begin();

            Random random = new Random(1);
            ByteArrayOutputStream sent = new ByteArrayOutputStream();
            for (int i = 0; i < FRAMES; i++) {
                byte[] content = new byte[random.nextInt(i < FRAMES / 2 ? 10_000 : 40_000)];
                random.nextBytes(content);
                ByteBuffer frame = ReusedFrame.take(content.length).put(content).flip();
                sent.write(frame.array(), frame.arrayOffset(), frame.limit());
                assertTrue(writer.send(frame, Wire.Order.LAST));
            }
            assertFalse(writer.writeWaiting(), "the socket is full");

            ByteBuffer received = ByteBuffer.allocate(sent.size());
            while (received.hasRemaining() && !Thread.currentThread().isInterrupted()) {
                var _ = writer.writeWaiting();
                receiver.read(received);
            }
            assertArrayEquals(sent.toByteArray(), received.array());
        }
    }
}
