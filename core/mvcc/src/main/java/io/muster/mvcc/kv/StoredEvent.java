package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.api.Outline;

/// An event of the history. Its values are read only on request, while its view is open.
public final class StoredEvent {
    private final Keys keys;
    private final Change change;

    StoredEvent(Keys keys, Change change) {
        this.keys = keys;
        this.change = change;
    }

    public long revision() {
        return change.revision();
    }

    /// The position among the changes of its revision.
    public int sub() {
        return change.sub();
    }

    public ByteString key() {
        return change.key();
    }

    public boolean isDeletion() {
        return change.after() == null;
    }

    public Event load(boolean prevKv) {
        return keys.event(change, prevKv);
    }

    /// About the heap that [#load] takes.
    public long heapBytes(boolean prevKv) {
        Version put = change.after();
        Version before = prevKv ? keys.previous(change) : null;
        return (put == null ? Version.heapBytes(key()) : put.heapBytes(true))
                + (before == null ? 0 : before.heapBytes(true));
    }

    /// The serialized size of [#load], without reading a value.
    public long encodedBytes(boolean prevKv) {
        Version put = change.after();
        long bytes;
        if (put == null) {
            KeyValue deleted = KeyValue.newBuilder()
                    .setKey(key())
                    .setModRevision(revision())
                    .build();
            bytes = (long) CodedOutputStream.computeEnumSize(Event.TYPE_FIELD_NUMBER, Event.EventType.DELETE_VALUE)
                    + CodedOutputStream.computeMessageSize(Event.KV_FIELD_NUMBER, deleted);
        } else {
            bytes = Outline.elementBytes(Event.KV_FIELD_NUMBER, put.encodedBytes(true));
        }
        Version before = prevKv ? keys.previous(change) : null;
        return before == null
                ? bytes
                : bytes + Outline.elementBytes(Event.PREV_KV_FIELD_NUMBER, before.encodedBytes(true));
    }
}
