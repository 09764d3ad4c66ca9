package io.muster.fleetd.machine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.messages.MethodCall;
import org.freedesktop.dbus.types.UInt32;

/// Stands on a bus under systemd's name, notes the calls, and gives the answers of a test.
final class BusService implements AutoCloseable {
    /// @param signature of the values; a refusal has the name of an error in its place
    record Answer(String signature, List<Object> values) {
        static Answer of(String signature, Object... values) {
            return new Answer(signature, List.of(values));
        }

        boolean isRefusal() {
            return signature.contains(".");
        }
    }

    private final MessageBus bus;
    private final Function<MethodCall, Answer> answers;
    private final List<String> calls = new ArrayList<>();

    BusService(String socket, Function<MethodCall, Answer> answers) throws IOException, DBusException {
        this.answers = answers;
        this.bus = MessageBus.connect(socket, DBusSystemd.TIMEOUT);
        bus.call(MessageBus.BUS, MessageBus.BUS, "RequestName", "su", "org.freedesktop.systemd1", new UInt32(0));
        Thread.ofVirtual().start(this::serve);
    }

    synchronized List<String> calls() {
        return List.copyOf(calls);
    }

    private void serve() {
        try {
            while (true) {
                if (bus.read() instanceof MethodCall call) {
                    note(call);
                    Answer answer = answers.apply(call);
                    bus.write(
                            answer.isRefusal()
                                    ? MessageBus.MESSAGES.createError(
                                            null,
                                            call.getSource(),
                                            answer.signature,
                                            call.getSerial(),
                                            "s",
                                            answer.values.toArray())
                                    : MessageBus.MESSAGES.createMethodReturn(
                                            call, answer.signature, answer.values.toArray()));
                }
            }
        } catch (IOException | DBusException e) {
            // the bus or the test has ended
        }
    }

    private synchronized void note(MethodCall call) throws DBusException {
        calls.add(call.getName() + " " + call.getSig() + " " + List.of(call.getParameters()));
    }

    @Override
    public void close() throws IOException {
        bus.close();
    }
}
