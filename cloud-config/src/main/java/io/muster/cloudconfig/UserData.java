package io.muster.cloudconfig;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.document.Gzip;
import io.muster.cloudconfig.document.LineMap;
import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.report.Finding;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.report.Severity;
import io.muster.cloudconfig.rules.Deployment;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// User-data in one of its formats, which the first line tells (coreos-cloudinit 1.14.0, `initialize`).
public sealed interface UserData {
    /// No data at all.
    record Nothing() implements UserData {}

    /// A `#cloud-config` document, as it was written.
    ///
    /// @param embedded whether it was the content of a file in the document before it
    record Document(String text, boolean embedded) implements UserData {
        public Document(String text) {
            this(text, false);
        }

        static UserData decode(byte[] data) {
            CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
            ByteBuffer in = ByteBuffer.wrap(data);
            CharBuffer out = CharBuffer.allocate(data.length);
            CoderResult result = decoder.decode(in, out, true);
            String text = out.flip().toString();
            if (!result.isError()) {
                return document(text);
            }
            return new Unrecognised(new Finding(
                    new LineMap(text).at(text.codePointCount(0, text.length())),
                    Severity.ERROR,
                    FindingCode.SYNTAX,
                    "the byte after %s is not UTF-8"
                            .formatted(Quoted.of(
                                    text.substring(text.lastIndexOf('\n') + 1).strip())),
                    "save the file as UTF-8, or write the content as base64 with an encoding",
                    "invalid UTF-8"));
        }
    }

    /// A MIME message, or a document and the one embedded in it. The documents are merged, and the scripts run
    /// after them.
    record Multipart(List<UserData> parts) implements UserData {
        public Multipart {
            parts = List.copyOf(parts);
        }
    }

    /// A script that begins with `#!` and runs once as root.
    record Script(Bytes text) implements UserData {
        private Report headerCheck() {
            String header = FirstLine.of(text.toString()).strip();
            Report.Builder report = new Report.Builder();
            if (header.equals("#!") || header.equals("#!cloud-config")) {
                report.warning(
                        Position.START,
                        FindingCode.HEADER,
                        "the first line %s makes this a script".formatted(Quoted.of(header)),
                        "write #cloud-config, or name an interpreter");
            }
            return report.build();
        }

        /// The script with the addresses filled in. It is read as ISO 8859-1, because a script may hold any
        /// bytes.
        public Bytes filled(Addresses addresses) {
            String raw = new String(text.toByteArray(), StandardCharsets.ISO_8859_1);
            return Bytes.of(addresses.fill(raw).getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /// An Ignition config, which only Ignition can apply.
    record Ignition() implements UserData {}

    /// Data of an unknown format.
    record Unrecognised(Finding finding) implements UserData {}

    /// A cloud-config document, with the one that may be embedded in it.
    static UserData document(String text) {
        return EmbeddedDocument.split(text);
    }

    /// Recognises the format. Compressed data is unpacked once.
    static UserData recognise(byte[] raw) {
        if (!Gzip.isPacked(raw)) {
            return unpacked(raw);
        }
        Optional<byte[]> data = Gzip.unpack(raw);
        return data.isPresent()
                ? unpacked(data.get())
                : new Unrecognised(new Finding(
                        Position.START,
                        Severity.ERROR,
                        FindingCode.DAMAGED_GZIP,
                        "this gzip data is damaged, truncated or larger than 64 MB",
                        "compress it again",
                        null));
    }

    private static UserData unpacked(byte[] data) {
        if (data.length == 0) {
            return new Nothing();
        }
        String text = new String(data, StandardCharsets.UTF_8);
        if (text.startsWith("#!")) {
            return new Script(Bytes.of(data));
        }
        if (FirstLine.isHeader(FirstLine.of(text))) {
            return Document.decode(data);
        }
        if (FirstLine.isMime(text)) {
            return MimeReader.read(data);
        }
        if (text.stripLeading().startsWith("{") && isIgnition(text)) {
            return new Ignition();
        }
        return new Unrecognised(FirstLine.fault(data));
    }

    /// Whether a JSON text has one of the keys that name a version of Ignition. JSON is valid YAML.
    private static boolean isIgnition(String json) {
        return YamlReader.read(json, new Report.Builder())
                .filter(tree -> tree instanceof YamlNode.Mapping mapping
                        && mapping.entries().stream().anyMatch(UserData::namesVersion))
                .isPresent();
    }

    private static boolean namesVersion(YamlNode.Entry entry) {
        return entry.key().equals("ignitionVersion")
                || (entry.key().equals("ignition")
                        && entry.value() instanceof YamlNode.Mapping ignition
                        && ignition.entries().stream()
                                .anyMatch(inner -> inner.key().equals("version")));
    }

    /// The parts of a MIME message, or this data alone.
    default List<UserData> parts() {
        return List.of(this);
    }

    /// The texts of all documents, in order.
    default List<String> documents() {
        return parts().stream()
                .flatMap(
                        part -> part instanceof Document document ? Stream.of(document.text()) : Stream.<String>empty())
                .toList();
    }

    /// All scripts, in order.
    default List<Script> scripts() {
        return parts().stream()
                .filter(Script.class::isInstance)
                .map(Script.class::cast)
                .toList();
    }

    /// The same data with the text of each document edited.
    default UserData mapDocuments(UnaryOperator<String> edit) {
        return switch (this) {
            case Document document -> new Document(edit.apply(document.text()), document.embedded());
            case Multipart message ->
                new Multipart(message.parts().stream()
                        .map(part -> part.mapDocuments(edit))
                        .toList());
            case Nothing _, Script _, Ignition _, Unrecognised _ -> this;
        };
    }

    /// The findings outside the documents.
    default Report formatReport() {
        return switch (this) {
            case Document _, Nothing _ -> Report.CLEAN;
            case Unrecognised unrecognised -> new Report(List.of(unrecognised.finding()));
            case Script script -> script.headerCheck();
            case Multipart message ->
                new Report(message.parts().stream()
                        .flatMap(part -> part.formatReport().findings().stream())
                        .toList());
            case Ignition _ ->
                new Report(List.of(new Finding(
                        Position.START,
                        Severity.WARNING,
                        FindingCode.OTHER_FORMAT,
                        "this is an Ignition config, which Muster does not apply",
                        "boot a system that has Ignition, or write a #cloud-config",
                        null)));
        };
    }

    /// All findings in the data.
    ///
    /// @param deployment the known facts about the machines that use the data
    default Report report(Deployment deployment) {
        return CloudConfigParser.check(this, Scope.ALL, deployment);
    }

    /// All findings that need no facts about the machines.
    default Report report() {
        return report(Deployment.UNKNOWN);
    }
}
