package io.muster.fleetd.machine;

import io.muster.fleetd.store.Watchdog;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.messages.Message;
import org.freedesktop.dbus.messages.MessageFactory;
import org.freedesktop.dbus.spi.message.InputStreamMessageReader;
import org.freedesktop.dbus.spi.message.OutputStreamMessageWriter;

/// A connection to a message bus. One call at a time goes out and waits for its reply, which needs no
/// thread.
final class MessageBus implements AutoCloseable {
    static final String BUS = "org.freedesktop.DBus";
    static final MessageFactory MESSAGES = new MessageFactory((byte) 'l');

    // The bus knows the user from the socket, and so asks for an empty name only.
    private static final String GREETING = "\0AUTH EXTERNAL\r\nDATA\r\nBEGIN\r\n";

    private final SocketChannel channel;
    private final Duration timeout;
    private final InputStreamMessageReader reader;
    private final OutputStreamMessageWriter writer;
    private SignalListener listener = _ -> {};

    interface SignalListener {
        void accept(Message signal) throws DBusException;
    }

    private MessageBus(SocketChannel channel, Duration timeout) {
        this.timeout = timeout;
        this.channel = channel;
        this.reader = new InputStreamMessageReader(channel);
        this.writer = new OutputStreamMessageWriter(channel);
    }

    static MessageBus connect(String socket, Duration timeout) throws IOException, DBusException {
        SocketChannel channel;
        try {
            channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            throw new IOException(
                    "systemd cannot be reached at " + socket + " (" + e.getMessage()
                            + "); is dbus installed and started?",
                    e);
        }
        var watchdog = new Watchdog(channel, timeout);
        try (watchdog) {
            channel.write(ByteBuffer.wrap(GREETING.getBytes(StandardCharsets.US_ASCII)));
            String answer = line(channel) + line(channel);
            if (!answer.startsWith("DATA\r\nOK")) {
                throw new IOException("the message bus at " + socket + " lets nobody in: " + answer.strip());
            }
            var bus = new MessageBus(channel, timeout);
            bus.call(BUS, BUS, "Hello", "");
            return bus;
        } catch (IOException | DBusException e) {
            channel.close();
            checkTimeout(watchdog, "the message bus", timeout);
            throw e;
        }
    }

    private static String line(SocketChannel channel) throws IOException {
        StringBuilder line = new StringBuilder();
        ByteBuffer octet = ByteBuffer.allocate(1);
        while (line.indexOf("\n") < 0) {
            if (channel.read(octet.clear()) < 0) {
                throw new EOFException("the message bus ended the connection");
            }
            line.append((char) octet.get(0));
        }
        return line.toString();
    }

    /// Sets the listener for the signals that are read while a call waits for its reply.
    void onSignal(SignalListener listener) {
        this.listener = listener;
    }

    /// Calls a method of the service's main object, and returns the reply, which may be an error.
    Message call(String service, String type, String method, String signature, Object... arguments)
            throws IOException, DBusException {
        return callAt(service, "/" + service.replace('.', '/'), type, method, signature, List.of(arguments));
    }

    /// Calls a method of any object.
    ///
    /// @throws InterruptedIOException after the timeout, which also closes the connection
    Message callAt(String service, String path, String type, String method, String signature, List<Object> arguments)
            throws IOException, DBusException {
        Message call =
                MESSAGES.createMethodCall(null, service, path, type, method, (byte) 0, signature, arguments.toArray());
        var watchdog = new Watchdog(channel, timeout);
        try (watchdog) {
            write(call);
            Message reply = read();
            // the bus sends signals unasked
            while (reply.getReplySerial() != call.getSerial()) {
                listener.accept(reply);
                reply = read();
            }
            return reply;
        } catch (IOException e) {
            checkTimeout(watchdog, service, timeout);
            throw e;
        }
    }

    private static void checkTimeout(Watchdog watchdog, String peer, Duration timeout) throws InterruptedIOException {
        if (watchdog.hasExpired()) {
            throw new InterruptedIOException("timed out after " + timeout.toSeconds() + " s waiting for " + peer);
        }
    }

    Message read() throws IOException, DBusException {
        Message message = reader.readMessage();
        while (message == null) {
            // only a part has come
            message = reader.readMessage();
        }
        return message;
    }

    void write(Message message) throws IOException {
        writer.writeMessage(message);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
