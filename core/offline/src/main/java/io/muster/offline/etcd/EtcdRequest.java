package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.muster.common.bytes.Utf8;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A request to the v2 keyspace, as the log contains it.
///
/// Values are text here. Bytes that are no UTF-8 become U+FFFD, as in the snapshots of the original, so that a
/// member that reads a snapshot and one that reads the log have the same.
///
/// @param path the key with its namespace
/// @param valueSum the checksum of the original bytes of a value with U+FFFD; null for other values
/// @param prevValueSum the same for `prevValue`
/// @param prevExist null when the client did not say
/// @param expiration in nanoseconds since 1970; 0 for never
/// @param time in nanoseconds since 1970; only `SYNC` has one
record EtcdRequest(
        String method,
        Key path,
        String value,
        boolean dir,
        String prevValue,
        @Nullable Long valueSum,
        @Nullable Long prevValueSum,
        long prevIndex,
        @Nullable Boolean prevExist,
        long expiration,
        boolean recursive,
        long time,
        boolean refresh) {
    // etcd 3.6 has these fields of the envelope in place of v2 requests.
    private static final int CLUSTER_VERSION = 1300;
    private static final int MEMBER_ATTRIBUTES = 1301;

    /// The request in an entry's data; empty when the entry belongs to the v3 API.
    static Optional<EtcdRequest> parse(ByteString data) throws IOException {
        Parser parser = new Parser();
        if (parser.isRequest(data)) {
            return Optional.of(parser.request());
        }
        // Requests of the v3 API are in an envelope, where a v2 request may stand, too.
        ProtoFields envelope = new ProtoFields(data);
        if (envelope.has(CLUSTER_VERSION)) {
            return Optional.of(
                    set("/0/version", envelope.message(CLUSTER_VERSION).text(1)));
        }
        if (envelope.has(MEMBER_ATTRIBUTES)) {
            ProtoFields member = envelope.message(MEMBER_ATTRIBUTES);
            ProtoFields attributes = member.message(2);
            List<String> urls = attributes.repeated(2).stream()
                    .map(ByteString::toStringUtf8)
                    .toList();
            return Optional.of(set(
                    "/0/members/" + Long.toHexString(member.number(1)) + "/attributes",
                    SystemJson.attributes(attributes.text(1), urls)));
        }
        Parser within = new Parser();
        return within.isRequest(envelope.bytes(2)) ? Optional.of(within.request()) : Optional.empty();
    }

    /// The time of a `SYNC`.
    Instant at() {
        return instant(time);
    }

    /// The command with the same effect.
    ///
    /// @param key the key without its namespace, if that is to go
    /// @param now the time as of which the command will be carried out
    /// @return empty when the request changes nothing
    Optional<KeyCommand> command(Key key, Instant now) throws IOException {
        Duration ttl = expiration == 0 ? null : Duration.between(now, instant(expiration));
        Condition condition = new Condition(prevValue, prevIndex);
        boolean conditional = !prevValue.isEmpty() || prevIndex != 0;
        return switch (method) {
            case "PUT" -> {
                if (Boolean.FALSE.equals(prevExist)) {
                    yield Optional.of(new Command.Create(key, dir, value, ttl));
                }
                if (conditional) {
                    yield Optional.of(new Command.CompareAndSwap(key, value, ttl, condition, refresh));
                }
                yield Optional.of(
                        prevExist == null
                                ? new Command.Set(key, dir, value, ttl, refresh)
                                : new Command.Update(key, dir, value, ttl, refresh));
            }
            case "POST" -> Optional.of(new Command.CreateInOrder(key, dir, value, ttl));
            case "DELETE" ->
                Optional.of(
                        conditional
                                ? new Command.CompareAndDelete(key, condition)
                                : new Command.Delete(key, dir, recursive));
            case "QGET" -> Optional.empty();
            default -> throw new IOException("a request with the unknown method " + method);
        };
    }

    private static Instant instant(long nanos) {
        return Instant.ofEpochSecond(0, nanos);
    }

    private static EtcdRequest set(String path, String value) {
        return new EtcdRequest("PUT", Key.of(path), value, false, "", null, null, 0, null, 0, false, 0, false);
    }

    private static final class Parser {
        private String method = "";
        private @Nullable String path;
        private String value = "";
        private boolean dir;
        private String prevValue = "";
        private @Nullable Long valueSum;
        private @Nullable Long prevValueSum;
        private long prevIndex;
        private @Nullable Boolean prevExist;
        private long expiration;
        private boolean recursive;
        private long time;
        private boolean refresh;

        /// Whether the bytes are a v2 request alone.
        boolean isRequest(ByteString data) throws IOException {
            if (!hasRequestFields(data)) {
                return false;
            }
            CodedInputStream in = data.newCodedInput();
            in.enableAliasing(true);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                take(WireFormat.getTagFieldNumber(tag), in);
            }
            return path != null && !method.isEmpty();
        }

        // An envelope may show only in its last field, and decoding the binary ones before it as text is slow.
        private static boolean hasRequestFields(ByteString data) throws IOException {
            CodedInputStream in = data.newCodedInput();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int field = WireFormat.getTagFieldNumber(tag);
                boolean isText = field == 2 || field == 3 || field == 4 || field == 6;
                int type = isText ? WireFormat.WIRETYPE_LENGTH_DELIMITED : WireFormat.WIRETYPE_VARINT;
                if (field > 17 || WireFormat.getTagWireType(tag) != type) {
                    return false;
                }
                in.skipField(tag);
            }
            return true;
        }

        private void take(int field, CodedInputStream in) throws IOException {
            switch (field) {
                case 2 -> method = text(in.readBytes());
                case 3 -> path = text(in.readBytes());
                case 4 -> {
                    ByteString bytes = in.readBytes();
                    value = text(bytes);
                    valueSum = sum(value, bytes);
                }
                case 5 -> dir = in.readBool();
                case 6 -> {
                    ByteString bytes = in.readBytes();
                    prevValue = text(bytes);
                    prevValueSum = sum(prevValue, bytes);
                }
                case 7 -> prevIndex = in.readUInt64();
                case 8 -> prevExist = in.readBool();
                case 9 -> expiration = in.readInt64();
                case 12 -> recursive = in.readBool();
                case 15 -> time = in.readInt64();
                case 17 -> refresh = in.readBool();
                default -> in.readUInt64();
            }
        }

        private static @Nullable Long sum(String text, ByteString bytes) {
            if (text.indexOf('\uFFFD') < 0) {
                return null;
            }
            CRC32C sum = new CRC32C();
            sum.update(bytes.asReadOnlyByteBuffer());
            return sum.getValue();
        }

        private static String text(ByteString bytes) {
            String text = bytes.toStringUtf8();
            return text.indexOf('\uFFFD') < 0 ? text : Utf8.decodeLossy(bytes.toByteArray());
        }

        EtcdRequest request() {
            Key key = path == null ? Key.ROOT : Key.of(path);
            return new EtcdRequest(
                    method,
                    key,
                    value,
                    dir,
                    prevValue,
                    valueSum,
                    prevValueSum,
                    prevIndex,
                    prevExist,
                    expiration,
                    recursive,
                    time,
                    refresh);
        }
    }
}
