package io.muster.cloudconfig;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.document.ContentEncoding;
import io.muster.cloudconfig.document.EmbeddedFile;
import io.muster.cloudconfig.document.SourceText;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.report.Report;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Moves the content of an [EmbeddedFile] into a document of its own, like a part of a MIME message. Placeholders and
/// checks then reach it in any encoding. `EmbeddedFileRules` reports an entry that cannot be moved.
final class EmbeddedDocument {
    /// YAML's document markers must stay in the first column.
    private static final Pattern LINE = Pattern.compile("(?md)^(?!(?:---|\\.\\.\\.)(?:\\s|$))(?=.)");

    private EmbeddedDocument() {}

    static UserData split(String text) {
        List<EmbeddedFile> files = text.contains(EmbeddedFile.PATH)
                ? YamlReader.read(text, new Report.Builder())
                        .map(EmbeddedFile::in)
                        .orElse(List.of())
                : List.of();
        if (files.size() == 1 && files.getFirst().scalar("content").isPresent()) {
            YamlNode.Scalar content = files.getFirst().scalar("content").orElseThrow();
            Optional<String> inner = decode(content, files.getFirst().text("encoding"));
            if (inner.isPresent() && !inner.get().isBlank()) {
                return new UserData.Multipart(List.of(
                        new UserData.Document(emptied(text, content.source())),
                        new UserData.Document(aligned(inner.get(), content), true)));
            }
        }
        return new UserData.Document(text);
    }

    private static Optional<String> decode(YamlNode.Scalar content, String encoding) {
        Optional<Value.Text> text = content.style() == YamlNode.Style.BINARY
                ? ContentEncoding.base64(content.value())
                        .map(bytes -> new Value.Text(
                                content.at(), new String(bytes, StandardCharsets.ISO_8859_1), true, null))
                : Optional.of(new Value.Text(content.at(), content.value(), false, null));
        return text.flatMap(value -> ContentEncoding.decode(value, encoding.equals("text/plain") ? "" : encoding))
                .map(Bytes::toString);
    }

    /// The outer document with an empty content, and every other key in its line.
    private static String emptied(String text, SourceText content) {
        String blank = text.substring(content.start(), content.end()).replaceAll("[^\n]", " ");
        return text.substring(0, content.start()) + "''" + blank.replaceFirst("^ {1,2}", "")
                + text.substring(content.end());
    }

    /// The content at its line and, if it is a literal block, at its column, so that findings point into the file.
    private static String aligned(String inner, YamlNode.Scalar content) {
        SourceText source = content.source();
        String value = content.value();
        if (source.lines().text().charAt(source.start()) != '|' || !inner.equals(value)) {
            return "\n".repeat(content.at().line() - 1) + inner;
        }
        int first = value.length() - value.stripLeading().length();
        int ownIndent = first - value.lastIndexOf('\n', first) - 1;
        int indent = Math.max(0, source.at(value, first).column() - 1 - ownIndent);
        return "\n".repeat(content.at().line()) + LINE.matcher(inner).replaceAll(" ".repeat(indent));
    }
}
