package io.muster.cloudconfig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MimeReaderTest {
    private static final String CONFIG = "Content-Type: text/cloud-config\n\n";

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void mergesDocumentsAndKeepsScripts(String lineEnd) {
        UserData data = read(message(
                        "a",
                        CONFIG + "#cloud-config\nhostname: one\nssh_authorized_keys: [k1]",
                        "Content-Type: text/x-shellscript\n\n#!/bin/sh\nls\n",
                        message("b", CONFIG + "hostname: two\nssh_authorized_keys: [k2]"))
                .replace("\n", lineEnd));

        assertEquals("one", config(data).hostname());
        assertEquals(List.of("k1", "k2"), config(data).authorizedKeys());
        assertEquals(List.of(new UserData.Script(Bytes.of("#!/bin/sh\nls\n"))), data.scripts());
    }

    @Test
    void decodesParts() throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write("#cloud-config\nssh_authorized_keys: [first-of-two-keys]\n".getBytes(StandardCharsets.UTF_8));
        }
        UserData data = read("From nobody\n"
                + message(
                        "a",
                        "Content-Type: application/x-gzip\nContent-Transfer-Encoding: BASE64\n\n"
                                + Base64.getMimeEncoder().encodeToString(packed.toByteArray()),
                        "Content-Transfer-Encoding: quoted-printable\n" + CONFIG
                                + "ssh_authorized_keys: [caf=\n=C3=A9]\n"));

        assertEquals(List.of("first-of-two-keys", "café"), config(data).authorizedKeys());
    }

    @Test
    void findingsHaveTheLineInTheMessage() {
        UserData data = read(message(
                "a", CONFIG + "hostnam: a", "Content-Type: text/part-handler\n\n#part-handler", CONFIG + "hostnam: a"));

        assertEquals(
                List.of("6 unknown-key", "10 other-format", "14 unknown-key"),
                data.report().findings().stream()
                        .map(finding -> finding.at().line() + " " + finding.code())
                        .toList());
    }

    @Test
    void malformedMessageIsRejectedWhole() {
        String valid = message("a", CONFIG + "hostname: a");
        for (String malformed : List.of(
                valid.replace("--a--", ""),
                valid.replace("; boundary=a", ""),
                valid.replace("boundary=a", "boundary=b"),
                message("a", CONFIG + "hostname: a", CONFIG + "["),
                message("a", "Content-Transfer-Encoding: base64\n\n%%%"),
                message("a", Collections.nCopies(101, CONFIG).toArray(String[]::new)))) {
            assertTrue(read(malformed).report().hasErrors(), malformed);
            assertEquals(CloudConfig.EMPTY, config(read(malformed)));
        }
    }

    private static String message(String boundary, String... parts) {
        return "Content-Type: multipart/mixed; boundary=%s\n\n--%1$s\n%s\n--%1$s--\n"
                .formatted(boundary, String.join("\n--" + boundary + "\n", parts));
    }

    private static UserData read(String message) {
        return UserData.recognise(message.getBytes(StandardCharsets.UTF_8));
    }

    private static CloudConfig config(UserData data) {
        return CloudConfigParser.parse(data, Scope.ALL, Addresses.NONE).config();
    }
}
