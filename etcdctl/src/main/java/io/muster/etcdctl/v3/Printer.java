package io.muster.etcdctl.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.JsonWriter;
import io.muster.common.bytes.Utf8;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.ResponseHeader;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/// The output of a command in the format of `--write-out`. Keys and values are written byte for byte.
public final class Printer {
    /// The values of `--write-out`.
    public enum Format {
        SIMPLE,
        JSON,
        TABLE,
        FIELDS,
        PROTOBUF
    }

    private final Format format;
    private final boolean hex;
    private final Host host;

    Printer(Format format, boolean hex, Host host) {
        this.format = format;
        this.hex = hex;
        this.host = host;
    }

    public Format format() {
        return format;
    }

    public void line(String text) {
        line(Utf8.encode(text));
    }

    /// Prints a line on standard error, after the output so far.
    public void warn(String text) {
        host.out().flush();
        host.printError(text);
    }

    /// A line of the `fields` format.
    public void field(String name, Object value) {
        line("\"" + name + "\" : " + value);
    }

    public void quoted(String name, String text) {
        field(name, GoText.quote(text));
    }

    public void json(Consumer<JsonWriter> content) {
        JsonWriter json = new JsonWriter();
        content.accept(json);
        line(json.toByteArray());
    }

    /// Prints a response that has the same fields in JSON.
    public void response(Message response, Runnable simple, Runnable fields) {
        response(response, simple, fields, json -> GoJson.PLAIN.object(json, response));
    }

    /// Prints a list whose `simple` format is the table without its frame.
    public void rows(List<String> heads, List<List<String>> rows, Consumer<JsonWriter> json, Runnable fields) {
        switch (format) {
            case JSON -> json(json);
            case TABLE -> line(V3Table.of(heads, rows));
            case FIELDS -> fields.run();
            default -> rows.forEach(row -> line(String.join(", ", row)));
        }
    }

    /// Passes the output on, and ends the command if nobody reads it. The program reports the cause at its exit.
    public void flush() throws CommandFailure {
        if (host.out().checkError()) {
            throw new CommandFailure(ExitCode.OK, "");
        }
    }

    boolean hex() {
        return hex;
    }

    void response(Message response, Runnable simple, Runnable fields, Consumer<JsonWriter> json) {
        switch (format) {
            case JSON -> json(json);
            case FIELDS -> fields.run();
            case PROTOBUF -> host.out().writeBytes(response.toByteArray());
            default -> simple.run();
        }
    }

    /// Prints a response that only confirms a change.
    void confirmation(Message response, ResponseHeader header, String simple) {
        response(response, () -> line(simple), () -> header(header));
    }

    void header(ResponseHeader header) {
        unsigned("ClusterID", header.getClusterId());
        unsigned("MemberID", header.getMemberId());
        field("Revision", header.getRevision());
        unsigned("RaftTerm", header.getRaftTerm());
    }

    void unsigned(String name, long value) {
        field(name, Long.toUnsignedString(value));
    }

    /// A key or value of the `simple` format.
    void bytes(ByteString bytes) {
        if (hex) {
            line(HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()));
        } else {
            line(bytes.toByteArray());
        }
    }

    void pair(KeyValue kv) {
        bytes(kv.getKey());
        bytes(kv.getValue());
    }

    /// @param prefix `Prev` or empty
    void pairFields(String prefix, KeyValue kv) {
        quoted(prefix + "Key", GoText.text(kv.getKey()));
        field(prefix + "CreateRevision", kv.getCreateRevision());
        field(prefix + "ModRevision", kv.getModRevision());
        field(prefix + "Version", kv.getVersion());
        quoted(prefix + "Value", GoText.text(kv.getValue()));
        field(prefix + "Lease", kv.getLease());
    }

    private void line(byte[] bytes) {
        host.out().writeBytes(bytes);
        host.out().write('\n');
    }
}
