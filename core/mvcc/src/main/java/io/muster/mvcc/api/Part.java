package io.muster.mvcc.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Some elements of a response's repeated field. They are encoded once, however many clients get them. Thread-safe.
public final class Part {
    private final Message message;
    // Its own lock, because printing a large part must not hold up the thread that serves gRPC.
    private final Object printing = new Object();
    private volatile @Nullable ByteString protobuf;
    private @Nullable ByteString json;

    /// @param message a response in which only that field is set
    public Part(Message message) {
        this.message = message;
    }

    public Message message() {
        return message;
    }

    /// The elements with their tags. Protobuf appends them to the field wherever they appear in a response.
    public ByteString protobuf() {
        ByteString known = protobuf;
        if (known == null) {
            known = message.toByteString();
            protobuf = known;
        }
        return known;
    }

    /// What `printer` made of the message at the first call.
    public ByteString json(Function<Message, ByteString> printer) {
        synchronized (printing) {
            if (json == null) {
                json = printer.apply(message);
            }
            return json;
        }
    }
}
