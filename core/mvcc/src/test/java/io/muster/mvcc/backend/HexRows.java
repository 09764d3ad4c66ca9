package io.muster.mvcc.backend;

import java.util.HexFormat;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rows as hexadecimal text, which sorts like unsigned bytes and can be compared.
public final class HexRows {
    private HexRows() {}

    public static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    public static @Nullable String hex(byte @Nullable [] bytes) {
        return bytes == null ? null : HexFormat.of().formatHex(bytes);
    }

    public static Mutation put(Table table, String key, String value) {
        return new Mutation(table, bytes(key), bytes(value));
    }

    /// All rows, by `table/key`.
    public static NavigableMap<String, String> of(TableReader reader) {
        NavigableMap<String, String> all = new TreeMap<>();
        for (Table table : Table.values()) {
            try (Cursor rows = reader.scan(table, new byte[0], null)) {
                while (rows.next()) {
                    all.put(name(table, rows.key()), HexFormat.of().formatHex(rows.value()));
                }
            }
        }
        return all;
    }

    static String name(Table table, byte[] key) {
        return table.name().toLowerCase(Locale.ROOT) + "/" + hex(key);
    }
}
