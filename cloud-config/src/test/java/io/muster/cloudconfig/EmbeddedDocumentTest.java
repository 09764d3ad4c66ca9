package io.muster.cloudconfig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.report.Report;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedDocumentTest {
    private static final String DOCUMENT = """
            #cloud-config
            write_files:
              - path: /run/muster/coreos.yaml
                content: |
                  # a comment
                  coreos:
                    fleet:
                      public-ip: $private_ipv4
                permissions: "0600"
            """;

    @ParameterizedTest
    @EnumSource(Scope.class)
    void bothFormsGiveTheSameSettings(Scope scope) {
        CloudConfigParser.Parsed topLevel = parse("#cloud-config\ncoreos: {fleet: {public-ip: 10.0.0.1}}", scope);

        assertEquals(topLevel, parse(DOCUMENT, scope));
        assertEquals(topLevel, parse(DOCUMENT.replace("\n", "\r\n"), scope));
        assertEquals(topLevel, parse(DOCUMENT.replace("# a comment", "---"), scope));
        assertEquals(topLevel, parse("""
                #cloud-config
                {"write_files": [{"content": "coreos:\\n  fleet: {public-ip: $private_ipv4}",
                  "path": "/run/muster/coreos.yaml", "permissions": "600"}]}
                """, scope));
    }

    @Test
    void findingsHaveTheLinesAndColumnsOfTheFile() {
        String typo = DOCUMENT.replace("public-ip", "pubilc-ip") + "hostnme: a\n";

        assertEquals(List.of("8:11 unknown-key", "10:1 unknown-key"), findings(typo, Scope.ALL));
        assertEquals(List.of("8:22 syntax"), findings(DOCUMENT.replace("$private_ipv4", "@a"), Scope.COREOS));
        assertEquals(
                List.of("13:11 unknown-key"),
                findings(
                        "Content-Type: multipart/mixed; boundary=a\n\n--a\nContent-Type: text/cloud-config\n\n" + typo
                                + "--a--\n",
                        Scope.COREOS));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'\"0600\"' | '\"0600\"\ncoreos: {}' | 10:1 embedded-section",
                "'\"0600\"' | '\"0600\"\n    source: {uri: x}' | 3:5 embedded-section",
                "'\"0600\"' | '\"0600\"\n    encoding: b64' | 3:5 embedded-section",
                "'\"0600\"' | '\"0600\"\n  - {path: /run/muster/coreos.yaml}' | 10:5 embedded-section",
                "content: | contents: | 3:5 embedded-section",
                "'# a comment' | 'hostname: a' | 5:7 embedded-section",
                "'  fleet:' | 'fleet:' | 7:7 embedded-section",
                "'\"0600\"' | '\"0640\"' | 3:5 exposed-secret",
                "'\"0600\"' | 600 | 3:5 exposed-secret",
                "'\"0600\"' | '\"0600\"\n    owner: core' | 3:5 exposed-secret",
                "permissions: | mode: | 3:5 exposed-secret",
                "public-ip | etcd-certfil | 8:11 security-setting"
            })
    void mistakeRejectsTheUserData(String from, String to, String finding) {
        String text = DOCUMENT.replace(from, to);

        for (Scope scope : Scope.values()) {
            assertTrue(findings(text, scope).contains(finding), findings(text, scope)::toString);
            assertEquals(CloudConfig.EMPTY, parse(text, scope).config());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", "'# nothing'", "coreos", "{coreos: {}}"})
    void contentWithoutTheSectionIsAnError(String content) {
        String text = "#cloud-config\nwrite_files: [{path: /run/muster/coreos.yaml, permissions: '0600', content: %s}]";

        assertTrue(parse(text.formatted(content), Scope.COREOS).report().hasErrors());
    }

    @Test
    void repeatedKeysOfCloudInitAreReported() {
        assertEquals(
                List.of("10:1 duplicate-key", "12:1 duplicate-key"),
                findings(DOCUMENT + "write_files: []\nruncmd: [a]\nruncmd: [b]\n", Scope.COREOS));
    }

    @Test
    void sectionAtAnotherPathIsReported() {
        assertEquals(
                List.of("3:5 embedded-section"), findings(DOCUMENT.replace("coreos.yaml", "coreos.yml"), Scope.COREOS));
    }

    private static CloudConfigParser.Parsed parse(String text, Scope scope) {
        return CloudConfigParser.parse(
                UserData.recognise(text.getBytes(StandardCharsets.UTF_8)),
                scope,
                new Addresses(null, "10.0.0.1", null, null));
    }

    private static List<String> findings(String text, Scope scope) {
        Report report = parse(text, scope).report();
        return report.findings().stream()
                .map(finding ->
                        "%d:%d %s".formatted(finding.at().line(), finding.at().column(), finding.code()))
                .toList();
    }
}
