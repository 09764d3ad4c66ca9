package io.muster.etcdctl.v3;

import com.google.protobuf.ByteString;
import java.util.List;

/// The `key` and `range_end` of a request.
public record KeySpan(ByteString key, ByteString end) {
    /// As a key, the least one; as an end, no limit.
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /// All keys with a prefix, which may be empty.
    public static KeySpan prefix(ByteString prefix) {
        return new KeySpan(prefix.isEmpty() ? ZERO : prefix, prefixEnd(prefix));
    }

    /// The least key after all keys with a prefix.
    public static ByteString prefixEnd(ByteString prefix) {
        byte[] bytes = prefix.toByteArray();
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (bytes[i] != (byte) 0xff) {
                bytes[i]++;
                return ByteString.copyFrom(bytes, 0, i + 1);
            }
        }
        return ZERO;
    }

    /// The span of the arguments `key [range_end]`. The caller has checked that at most one way to give an end is used.
    static KeySpan of(List<String> words, boolean prefix, boolean fromKey) {
        ByteString key = GoText.bytes(words.getFirst());
        if (prefix) {
            return prefix(key);
        }
        if (fromKey) {
            return new KeySpan(key.isEmpty() ? ZERO : key, ZERO);
        }
        return new KeySpan(key, words.size() > 1 ? GoText.bytes(words.get(1)) : ByteString.EMPTY);
    }
}
