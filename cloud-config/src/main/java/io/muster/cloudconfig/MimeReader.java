package io.muster.cloudconfig;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.document.ContentEncoding;
import io.muster.cloudconfig.document.Gzip;
import io.muster.cloudconfig.report.Finding;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Severity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.james.mime4j.MimeException;
import org.apache.james.mime4j.codec.DecodeMonitor;
import org.apache.james.mime4j.codec.QuotedPrintableInputStream;
import org.apache.james.mime4j.stream.BodyDescriptor;
import org.apache.james.mime4j.stream.EntityState;
import org.apache.james.mime4j.stream.MimeConfig;
import org.apache.james.mime4j.stream.MimeTokenStream;

/// Splits MIME user-data into documents and scripts.
final class MimeReader {
    private static final int MAX_PARTS = 100;
    private static final int MAX_BYTES = 16 << 20;
    private static final MimeConfig STRICT =
            MimeConfig.custom().setStrictParsing(true).setMaxLineLen(-1).build();

    private final List<UserData> parts = new ArrayList<>();
    private int partCount;
    private long decodedBytes;

    private MimeReader() {}

    static UserData read(byte[] message) {
        MimeReader reader = new MimeReader();
        try {
            reader.readMessage(message, 1);
            return new UserData.Multipart(reader.parts);
        } catch (IOException | MimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return new UserData.Unrecognised(new Finding(
                    Position.START,
                    Severity.ERROR,
                    FindingCode.MIME,
                    "this MIME message cannot be read: " + cause.getMessage(),
                    "check its parts, and that it ends with the line --BOUNDARY--",
                    null));
        }
    }

    private void readMessage(byte[] message, int firstLine) throws IOException, MimeException {
        String source = new String(message, StandardCharsets.ISO_8859_1);
        // Python's email module can write an mbox line before the headers
        int start = source.startsWith("From ") ? source.indexOf('\n') + 1 : 0;
        MimeTokenStream stream = new MimeTokenStream(STRICT, DecodeMonitor.STRICT, null);
        stream.parse(new ByteArrayInputStream(message, start, message.length - start));
        int searchFrom = 0;
        for (EntityState state = stream.getState(); state != EntityState.T_END_OF_STREAM; state = stream.next()) {
            // the message's own header is counted too
            if (state == EntityState.T_START_HEADER && partCount++ > MAX_PARTS) {
                throw new MimeException("it has more than %d parts".formatted(MAX_PARTS));
            }
            if (state == EntityState.T_BODY) {
                byte[] body = stream.getInputStream().readAllBytes();
                // Mime4j reports no offsets, and findings need the line of the part
                String prefix = new String(body, 0, Math.min(body.length, 200), StandardCharsets.ISO_8859_1);
                int offset = Math.max(searchFrom, source.indexOf(prefix, searchFrom));
                searchFrom = offset + body.length;
                int line = firstLine
                        + (int) source.chars()
                                .limit(offset)
                                .filter(c -> c == '\n')
                                .count();
                BodyDescriptor descriptor = stream.getBodyDescriptor();
                addPart(descriptor.getMimeType(), decode(descriptor.getTransferEncoding(), body, line), line);
            }
        }
    }

    private byte[] decode(String encoding, byte[] body, int line) throws IOException, MimeException {
        Optional<byte[]> decoded =
                switch (encoding.toLowerCase(Locale.ROOT)) {
                    case "7bit", "8bit", "binary" -> Optional.of(body);
                    case "base64" -> ContentEncoding.base64(new String(body, StandardCharsets.ISO_8859_1));
                    case "quoted-printable" -> Optional.of(quotedPrintable(body));
                    default -> Optional.empty();
                };
        byte[] data = decoded.orElseThrow(() ->
                new MimeException("the part in line %d cannot be decoded as %s".formatted(line, Quoted.of(encoding))));
        if (Gzip.isPacked(data)) {
            data = Gzip.unpack(data)
                    .orElseThrow(() ->
                            new MimeException("the gzip part in line %d is damaged or too large".formatted(line)));
        }
        decodedBytes += data.length + line;
        if (decodedBytes > MAX_BYTES) {
            throw new MimeException("its parts are larger than 16 MB");
        }
        return data;
    }

    private static byte[] quotedPrintable(byte[] body) throws IOException {
        try (InputStream decoded = new QuotedPrintableInputStream(new ByteArrayInputStream(body))) {
            return decoded.readAllBytes();
        }
    }

    private void addPart(String type, byte[] data, int line) throws IOException, MimeException {
        String text = new String(data, StandardCharsets.ISO_8859_1);
        if (text.isBlank()) {
            return;
        }
        if (FirstLine.isMime(text)) {
            readMessage(data, line);
        } else if ((type.equals("text/cloud-config") && !text.startsWith("## template:"))
                || FirstLine.isHeader(FirstLine.of(text))) {
            // leading line breaks give findings their line numbers in the message
            parts.addAll(UserData.Document.decode(
                            bytes("\n".repeat(line - 1) + text.replaceFirst("^\u00EF\u00BB\u00BF", "")))
                    .parts());
        } else if (text.startsWith("#!") || (type.equals("text/x-shellscript") && !text.startsWith("## template:"))) {
            // CRLF is MIME's line ending, and bash rejects it
            parts.add(new UserData.Script(
                    Bytes.of(bytes(FirstLine.of(text).endsWith("\r") ? text.replace("\r\n", "\n") : text))));
        } else if ((parts.isEmpty() && partCount == 1 && text.stripLeading().startsWith("--"))
                || type.startsWith("multipart/")) {
            throw new MimeException("the Content-Type above line %d names no boundary".formatted(line));
        } else {
            parts.add(new UserData.Unrecognised(new Finding(
                    new Position(line, 1),
                    Severity.WARNING,
                    FindingCode.OTHER_FORMAT,
                    "this part of type %s begins with %s and is ignored"
                            .formatted(type, Quoted.of(FirstLine.of(text).strip())),
                    "only cloud-config documents and scripts are applied",
                    null)));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
