package io.muster.cloudconfig.document;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Immutable bytes, such as the content of a file.
public final class Bytes {
    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    public static Bytes of(byte[] content) {
        return new Bytes(content.clone());
    }

    public static Bytes of(String text) {
        return new Bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public byte[] toByteArray() {
        return content.clone();
    }

    /// This text with more lines at its end, unless it has them already.
    public Bytes withLines(Bytes lines) {
        String text = new String(toByteArray(), StandardCharsets.ISO_8859_1);
        String added = new String(lines.toByteArray(), StandardCharsets.ISO_8859_1);
        if (added.isEmpty() || ("\n" + terminated(text)).contains("\n" + terminated(added))) {
            return this;
        }
        return of((terminated(text) + added).getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String terminated(String text) {
        return text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
    }

    public int size() {
        return content.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && Arrays.equals(content, bytes.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    /// The content as text, for messages.
    @Override
    public String toString() {
        return new String(content, StandardCharsets.UTF_8);
    }
}
