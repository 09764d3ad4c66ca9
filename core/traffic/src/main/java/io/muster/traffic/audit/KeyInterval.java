package io.muster.traffic.audit;

import io.muster.common.bytes.Utf8;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The keys from `start` up to, but without, `end`. Each char stands for one byte, so texts compare as keys do.
///
/// @param end null for no limit
public record KeyInterval(String start, @Nullable String end) {
    public static KeyInterval ofKey(byte[] key) {
        String start = latin1(key);
        return new KeyInterval(start, start + "\0");
    }

    public static KeyInterval ofKey(String key) {
        return ofKey(Utf8.encode(key));
    }

    public static KeyInterval ofPrefix(String prefix) {
        return ofPrefix(Utf8.encode(prefix));
    }

    public static KeyInterval ofPrefix(byte[] prefix) {
        String start = latin1(prefix);
        return new KeyInterval(start, after(start));
    }

    /// A range as in the v3 API: an empty end means one key, and a zero byte no limit.
    public static KeyInterval ofRange(byte[] key, byte[] end) {
        return end.length == 0
                ? ofKey(key)
                : new KeyInterval(latin1(key), end.length == 1 && end[0] == 0 ? null : latin1(end));
    }

    boolean isOneKey() {
        return end != null && end.length() == start.length() + 1 && end.startsWith(start) && end.endsWith("\0");
    }

    public boolean isPrefix() {
        return end == null ? start.isEmpty() || start.equals("\0") : end.equals(after(start));
    }

    boolean overlaps(KeyInterval other) {
        String first = start.compareTo(other.start) > 0 ? start : other.start;
        return (end == null || first.compareTo(end) < 0) && (other.end == null || first.compareTo(other.end) < 0);
    }

    /// The smallest interval that contains both.
    KeyInterval span(KeyInterval other) {
        return new KeyInterval(
                start.compareTo(other.start) < 0 ? start : other.start,
                end == null || other.end == null ? null : end.compareTo(other.end) > 0 ? end : other.end);
    }

    /// An interval that contains this one, and whose ends have about this many bytes at most.
    KeyInterval widen(int bytes) {
        if (start.length() <= bytes && (end == null || end.length() <= bytes + 1)) {
            return this;
        }
        return new KeyInterval(
                start.substring(0, Math.min(bytes, start.length())),
                end == null || end.length() <= bytes ? end : after(end.substring(0, bytes)));
    }

    int bytes() {
        return start.length() + (end == null ? 0 : end.length());
    }

    byte[] key() {
        return start.getBytes(StandardCharsets.ISO_8859_1);
    }

    /// The end as in the v3 API.
    byte[] rangeEnd() {
        return isOneKey() ? new byte[0] : end == null ? new byte[1] : end.getBytes(StandardCharsets.ISO_8859_1);
    }

    // The first key after all that have the prefix.
    private static @Nullable String after(String prefix) {
        for (int i = prefix.length() - 1; i >= 0; i--) {
            if (prefix.charAt(i) < 0xff) {
                return prefix.substring(0, i) + (char) (prefix.charAt(i) + 1);
            }
        }
        return null;
    }

    private static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
