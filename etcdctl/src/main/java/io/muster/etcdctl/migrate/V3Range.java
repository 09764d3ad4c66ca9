package io.muster.etcdctl.migrate;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import io.muster.common.bytes.Utf8;
import io.muster.etcdctl.migrate.V3Calls.Reply;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.keyspace.Key;
import java.util.LinkedHashSet;
import java.util.Set;

/// The v3 keys that correspond to a v2 key or directory, at one revision.
///
/// @param end empty for a single key
record V3Range(ByteString start, ByteString end, long revision, Set<ByteString> keys) {
    private static final int PAGE = 5000;

    static V3Range read(V3Calls v3, Key prefix, boolean directory) throws CommandFailure {
        // Without the slash, the range of /app would include /apple and exceed a permission for /app/.
        String path = prefix.isRoot() ? "" : prefix.path();
        ByteString start = bytes(directory ? path + "/" : path);
        ByteString end = bytes(directory ? path + (char) ('/' + 1) : "");
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(start)
                .setRangeEnd(end)
                .setKeysOnly(true)
                .setLimit(PAGE);
        Set<ByteString> keys = new LinkedHashSet<>();
        while (true) {
            RangeResponse page =
                    switch (v3.call(request.build())) {
                        case Reply.Response response -> (RangeResponse) response.message();
                        case Reply.Failed failed -> throw Report.unchanged("cannot read the v3 keys: " + failed.text());
                    };
            if (request.getRevision() == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
            page.getKvsList().stream().map(KeyValue::getKey).forEach(keys::add);
            if (!page.getMore()) {
                return new V3Range(start, end, request.getRevision(), keys);
            }
            request.setKey(page.getKvsList().getLast().getKey().concat(bytes("\0")));
        }
    }

    /// The bytes that a v2 client sent for this key or value.
    static ByteString bytes(String text) {
        return ByteString.copyFrom(Utf8.encode(text));
    }
}
