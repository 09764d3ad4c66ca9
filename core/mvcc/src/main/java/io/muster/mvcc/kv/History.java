package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Cursor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Hashes the changes in the order in which they were made.
public final class History {
    private History() {}

    /// etcd's hash of its bucket `key`. Of the compacted revisions, only versions that exist at the hashed revision
    /// count, so the hash does not depend on what is purged.
    public static Result<HashKVResponse> hash(Keys keys, long requested) {
        long compacted = keys.totals().compactRevision();
        if (requested > 0 && requested < compacted) {
            return V3Error.COMPACTED.result();
        }
        if (requested > keys.totals().revision()) {
            return V3Error.FUTURE_REVISION.result();
        }
        long revision = requested > 0 ? requested : keys.totals().revision();
        // If no key exists at the revision, etcd hashes all that the compaction has kept.
        long keptAt = hasKey(keys, revision) ? revision : compacted;
        var hash = new CRC32C();
        hash.update("key".getBytes(StandardCharsets.US_ASCII));
        try (Cursor rows = keys.changes(0, 0, revision)) {
            while (rows.next()) {
                Change change = Change.read(rows);
                Version put = change.after();
                if (change.revision() > compacted || (put != null && put.equals(keys.at(put.key(), keptAt)))) {
                    hash.update(ByteBuffer.allocate(2 * Long.BYTES + 1)
                            .putLong(change.revision())
                            .put((byte) '_')
                            .putLong(change.sub())
                            .array());
                    if (put == null) {
                        hash.update('t');
                    }
                    KeyValue stored = put == null
                            ? KeyValue.newBuilder().setKey(change.key()).build()
                            : keys.load(put);
                    hash.update(stored.toByteArray());
                }
            }
        }
        return Result.of(HashKVResponse.newBuilder()
                .setHeader(keys.header())
                .setHash((int) hash.getValue())
                .setCompactRevision(compacted)
                .setHashRevision(revision)
                .build());
    }

    private static boolean hasKey(Keys keys, long revision) {
        try (KeyCursor cursor = keys.scan(new KeyRange(ByteString.EMPTY, null), revision)) {
            return cursor.next();
        }
    }
}
