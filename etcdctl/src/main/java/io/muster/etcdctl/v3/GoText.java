package io.muster.etcdctl.v3;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.Utf8;
import io.muster.common.os.Reason;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Text and numbers as Go's standard library writes and reads them.
public final class GoText {
    /// A string in double quotes.
    static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"";

    private static final String CONTROLS = "\007\b\f\n\r\t\013\\\"";
    private static final String LETTERS = "abfnrtv\\\"";

    private GoText() {}

    /// The bytes as a string that loses none of them.
    public static String text(ByteString bytes) {
        return Utf8.decode(bytes.toByteArray());
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFrom(Utf8.encode(text));
    }

    /// The verb `%q`.
    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        HexFormat hex = HexFormat.of();
        for (int c : text.codePoints().toArray()) {
            int control = CONTROLS.indexOf(c);
            if (control >= 0) {
                quoted.append('\\').append(LETTERS.charAt(control));
            } else if (c < ' ' || c == 0x7f || Character.getType(c) == Character.SURROGATE) {
                quoted.append("\\x").append(hex.toHexDigits((byte) c));
            } else if (isPrintable(c)) {
                quoted.appendCodePoint(c);
            } else {
                quoted.append(c <= 0xffff ? "\\u" + hex.toHexDigits((char) c) : "\\U" + hex.toHexDigits(c));
            }
        }
        return quoted.append('"').toString();
    }

    /// A size in decimal units with two digits, such as `20 kB`.
    public static String size(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        String[] units = {"B", "kB", "MB", "GB", "TB"};
        int unit = (int) Math.min(units.length - 1, Math.floor(Math.log10((double) bytes) / 3));
        double value = Math.floor(bytes / Math.pow(1000, unit) * 10 + 0.5) / 10;
        return String.format(Locale.ROOT, value < 10 ? "%.1f %s" : "%.0f %s", value, units[unit]);
    }

    /// Refuses bytes that a string field of the protocol, or a program's argument, would change.
    static String requireText(String text, String what) throws CommandFailure {
        if (!Utf8.withoutLoneSurrogates(text).equals(text)) {
            throw Invocation.usage(what + " must be UTF-8 text");
        }
        return text;
    }

    /// The content of a string in double quotes or backquotes.
    static String unquote(String quoted) throws CommandFailure {
        String inner = quoted.substring(1, quoted.length() - 1);
        if (quoted.startsWith("`")) {
            return inner;
        }
        var bytes = new ByteArrayOutputStream();
        int i = 0;
        try {
            for (int slash = inner.indexOf('\\'); slash >= 0; slash = inner.indexOf('\\', i)) {
                bytes.writeBytes(Utf8.encode(inner.substring(i, slash)));
                i = unescape(inner, slash + 1, bytes);
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw Invocation.failure(Invocation.INVALID_INPUT, "invalid escape sequence in " + quoted);
        }
        bytes.writeBytes(Utf8.encode(inner.substring(i)));
        return Utf8.decode(bytes.toByteArray());
    }

    /// Splits a line of `txn` or `watch -i` at spaces outside quotes.
    static List<String> words(String line) throws CommandFailure {
        List<String> words = new ArrayList<>();
        Matcher word = Pattern.compile(QUOTED + "|'[^']*'|\\S+", Pattern.DOTALL).matcher(line);
        Pattern closed = Pattern.compile(QUOTED + "|'[^']*'|[^'\"].*", Pattern.DOTALL);
        while (word.find()) {
            String found = word.group();
            if (!closed.matcher(found).matches()) {
                throw Invocation.failure(Invocation.INVALID_INPUT, "a closing quote is missing in: " + line);
            }
            words.add(
                    switch (found.charAt(0)) {
                        case '"' -> unquote(found);
                        case '\'' -> found.substring(1, found.length() - 1);
                        default -> found;
                    });
        }
        return words;
    }

    /// `strconv.ParseInt` or `ParseUint`.
    ///
    /// @param message the error's text, with `%s` for Go's own
    static long number(String text, int radix, boolean signed, ExitCode code, String message) throws CommandFailure {
        boolean digits = text.matches((signed ? "[+-]?" : "") + (radix == 16 ? "\\p{XDigit}+" : "[0-9]+"));
        try {
            if (digits) {
                return signed ? Long.parseLong(text, radix) : Long.parseUnsignedLong(text, radix);
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw Invocation.failure(
                code,
                message.replace(
                        "%s",
                        (signed ? "strconv.ParseInt" : "strconv.ParseUint") + ": parsing " + quote(text) + ": "
                                + (digits ? "value out of range" : "invalid syntax")));
    }

    /// Reads a line, without its end. The last line needs none.
    ///
    /// @return null at the end of the input
    static @Nullable String readLine(InputStream in) throws CommandFailure {
        var line = new ByteArrayOutputStream();
        try {
            int octet = in.read();
            for (; octet >= 0 && octet != '\n'; octet = in.read()) {
                line.write(octet);
            }
            return octet < 0 && line.size() == 0
                    ? null
                    : Utf8.decode(line.toByteArray()).replaceAll("\\A\uFEFF|\r\\z", "");
        } catch (IOException e) {
            throw Invocation.failure(Invocation.INVALID_INPUT, "cannot read standard input: " + Reason.of(e));
        }
    }

    // Returns the position after the sequence.
    private static int unescape(String text, int at, ByteArrayOutputStream bytes) {
        char kind = text.charAt(at);
        if (LETTERS.indexOf(kind) >= 0) {
            bytes.write(CONTROLS.charAt(LETTERS.indexOf(kind)));
            return at + 1;
        }
        if (kind >= '0' && kind <= '3') {
            bytes.write(Integer.parseInt(text, at, at + 3, 8));
            return at + 3;
        }
        int end = at + 1 + List.of(2, 4, 8).get("xuU".indexOf(kind));
        int value = HexFormat.fromHexDigits(text, at + 1, end);
        if (kind == 'x') {
            bytes.write(value);
        } else if (Character.getType(value) == Character.SURROGATE) {
            throw new IllegalArgumentException("a surrogate");
        } else {
            bytes.writeBytes(Utf8.encode(Character.toString(value)));
        }
        return end;
    }

    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> c == ' ';
            default -> true;
        };
    }
}
