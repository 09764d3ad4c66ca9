package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.kv.KeyGroup;
import java.util.ArrayList;
import java.util.List;

/// v3 keys in addresses and forms. They are fields in the notation of [Escapes], because paths cannot hold all bytes.
final class V3Links {
    private static final int WAY_MAX = 10;

    private V3Links() {}

    /// The key that a query or form names.
    static Result<ByteString> key(PageFields fields) {
        return bytes(fields, "key", KeyGroup.NAME_BYTES_MAX)
                .flatMap(key -> key.isEmpty() ? invalid("A key name is required.") : Result.of(key));
    }

    /// Empty if the field is missing.
    static Result<ByteString> bytes(PageFields fields, String name, int maxBytes) {
        return Escapes.parse(fields.asWritten(name))
                .flatMap(bytes -> bytes.size() <= maxBytes
                        ? Result.of(bytes)
                        : invalid("The console is limited to keys of " + KeyRow.count(KeyGroup.NAME_BYTES_MAX, "byte")
                                + ". Use etcdctl for longer ones."));
    }

    /// 0 if the field is missing.
    static Result<Long> revision(PageFields fields, String name) {
        return fields.get(name).matches("[0-9]{0,19}") && fields.index(name) >= 0
                ? Result.of(fields.index(name))
                : invalid("The field “" + name + "” must be a revision number.");
    }

    static <T> Result<T> invalid(String reason) {
        return new V3Error(V3Error.Code.INVALID_ARGUMENT, reason).result();
    }

    static String toKey(ByteString key) {
        return V3ConsoleRoutes.KEY + "?key=" + encode(key);
    }

    static String toRevision(ByteString key, long revision) {
        return V3ConsoleRoutes.REVISION + "?key=" + encode(key) + "&revision=" + revision;
    }

    static String encode(ByteString bytes) {
        return PageFields.encode(Escapes.of(bytes));
    }

    /// Links to all keys, and to the nearest prefixes before a key or prefix; empty for the empty prefix.
    ///
    /// @param page the path of the list or of the space report
    static List<KeyLink> wayTo(ByteString name, String page) {
        List<KeyLink> way = new ArrayList<>();
        int end = levelStart(name, name.size() - 1);
        while (end > 0 && way.size() < WAY_MAX) {
            // The last link stands for all earlier levels, because each link repeats the prefix.
            int start = way.size() == WAY_MAX - 1 ? 0 : levelStart(name, end - 1);
            String label = end - start == 1 ? "/" : Escapes.of(name.substring(start, end - 1));
            way.addFirst(new KeyLink(label, V3Span.of(name.substring(0, end)).address(page)));
            end = start;
        }
        if (!name.isEmpty()) {
            way.addFirst(new KeyLink("All keys", page));
        }
        return way;
    }

    /// The position after the last slash before `end`. As in [KeyGroup], a leading slash makes no level.
    static int levelStart(ByteString name, int end) {
        for (int i = end - 1; i > 0; i--) {
            if (name.byteAt(i) == '/') {
                return i + 1;
            }
        }
        return 0;
    }
}
