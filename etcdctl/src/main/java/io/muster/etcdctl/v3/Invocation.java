package io.muster.etcdctl.v3;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.etcdctl.v3.Printer.Format;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One run of a command: its arguments, its output and its connections.
public final class Invocation implements AutoCloseable {
    static final ExitCode INVALID_INPUT = new ExitCode(3);
    static final ExitCode BAD_FEATURE = new ExitCode(4);
    public static final ExitCode INTERRUPTED = new ExitCode(5);

    private final Arguments line;
    private final List<String> typed;
    private final Host host;
    private final Printer printer;
    private final Map<List<String>, V3Client> clients = new HashMap<>();
    private final List<V3Client> separate = new ArrayList<>();
    private @Nullable V3Options options;

    /// @param typed the line without the command's name
    Invocation(Arguments line, List<String> typed, Format format, Host host) {
        this.line = line;
        this.typed = typed;
        this.host = host;
        this.printer = new Printer(format, line.isSet(V3Options.HEX), host);
    }

    /// A failure for bad arguments.
    public static CommandFailure usage(String message) {
        return failure(ExitCode.BAD_USAGE, message);
    }

    public static CommandFailure failure(ExitCode code, String message) {
        return new CommandFailure(code, "Error: " + message);
    }

    public Arguments line() {
        return line;
    }

    /// The arguments that are neither flags nor the command's name.
    public List<String> words() {
        return line.words();
    }

    /// Fails unless the number of [#words] is in this range.
    public void expect(int min, int max, String message) throws CommandFailure {
        if (words().size() < min || words().size() > max) {
            throw usage(message);
        }
    }

    public ByteString bytes(int position) {
        return GoText.bytes(words().get(position));
    }

    public Host host() {
        return host;
    }

    public Printer printer() {
        return printer;
    }

    /// The connection options. The first call may ask for a password.
    public synchronized V3Options options() throws CommandFailure {
        if (options == null) {
            options = new V3Options(line, host);
        }
        return options;
    }

    /// The client for all endpoints.
    public V3Client client() throws CommandFailure {
        return client(options().endpoints());
    }

    /// The client for one endpoint.
    public V3Client client(String endpoint) throws CommandFailure {
        return client(List.of(endpoint));
    }

    /// A client for one endpoint with a connection of its own.
    synchronized V3Client separateClient(String endpoint) throws CommandFailure {
        separate.add(new V3Client(options(), List.of(endpoint)));
        return separate.getLast();
    }

    @Override
    public synchronized void close() {
        for (V3Client client : separate) {
            client.close();
        }
        for (V3Client client : clients.values()) {
            client.close();
        }
    }

    List<String> typed() {
        return typed;
    }

    private synchronized V3Client client(List<String> endpoints) throws CommandFailure {
        V3Client client = clients.get(endpoints);
        if (client == null) {
            client = new V3Client(options(), endpoints);
            clients.put(endpoints, client);
        }
        return client;
    }
}
