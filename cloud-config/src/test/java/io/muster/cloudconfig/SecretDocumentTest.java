package io.muster.cloudconfig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.report.Finding;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.rules.Deployment;
import io.muster.common.etcd.ClusterSecret;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretDocumentTest {
    private static final String DOCUMENT = """
            #cloud-config
            coreos:
              units: [{name: etcd2.service, command: start}]
              etcd2:
                discovery: https://discovery.test/6a28e078895c5ec737174db2419bb2f3
                advertise-client-urls: https://$private_ipv4:2379
                initial-advertise-peer-urls: https://$private_ipv4:2380
                listen-client-urls: https://0.0.0.0:2379
                listen-peer-urls: https://$private_ipv4:2380
            """;
    private static final String KEY = "    cluster-secret: @\n";

    private final ClusterSecret secret = ClusterSecret.generate(new SecureRandom());

    @ParameterizedTest
    @ValueSource(strings = {KEY, "    cluster_secret: '@'", "    cluster-secret: >\n      @\n"})
    void becomesAFileAndNoVariable(String line) {
        var parsed = CloudConfigParser.parse(with(line), Scope.ALL, new Addresses(null, "10.0.0.1", null, null));
        assertEquals(Report.CLEAN, parsed.report());
        assertEquals(secret, parsed.config().clusterSecret());
        assertEquals(
                "/var/lib/muster-secret/cluster-secret",
                parsed.config().member().orElseThrow().variables().get("ETCD_CLUSTER_SECRET_FILE"));
        assertHidden(parsed.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "    cluster-secret:",
                "    cluster-secret: ''",
                "    cluster-secret: <secret>",
                "    cluster-secret: ${SECRET}",
                "    cluster-secret: {{ secret }}",
                "    cluster-secret: false",
                "    cluster-secret: @A",
                "    cluster-secret: “@”",
                "    cluster-secret: [@]",
                "    cluster-secret: *@",
                "    cluster-secret: !@",
                "    cluster-secret: !!int @",
                "    cluster-secret: '@",
                "    cluster-secret:@",
                "    cluster-secret=@",
                "    cluster-secret @",
                "    clustersecret: @",
                "    clustersecret:",
                "    cluster-secert: <secret>",
                "    psk: @",
                "    @: x",
                "      cluster-secret: @",
                "  cluster-secret: @",
                "cluster-secret: <secret>",
                "muster: {key: @}",
                "  fleet: {cluster-secret: @}",
                "  etcd: {cluster-secret: @}",
                "---\ncluster-secret: @",
                "    cluster-secret-file: @",
                "    cluster-secret-file: ''",
                KEY + "    cluster-secret-file: /s",
                KEY + "    name: @",
                "write_files: [{path: /s, permissions: '0600', content: @}]",
                KEY + "  units: [{name: a.service, content: 'Environment=S=@'}]",
                KEY + "  units: [{name: etcd2.service, content: \"[Service]\\nExecStart=/bin/docker run etcd\"}]",
                KEY
                        + "  units: [{name: etcd-member.service, command: start, content: \"[Service]\\nExecStart=/bin/etcd\"}]"
            })
    void mistakeRejectsTheDocumentWithoutShowingTheSecret(String line) {
        for (Scope scope : Scope.values()) {
            Report report = CloudConfigParser.check(with(line), scope, Deployment.UNKNOWN);
            assertTrue(report.hasErrors(), line + report);
            assertHidden(report.toString());
        }
    }

    @Test
    void secretThatATypoSplitsIsNotShown() {
        for (String typo : List.of(" ", "-", ": ", "\"", "{", ",", "\n", "\n      ", "\t", "$", "%")) {
            for (String key : List.of(
                    "    cluster-secret: ",
                    "    cluster-secret:",
                    "    cluster-secret=",
                    "    cluster-secret ",
                    "    cluster-secret: “")) {
                for (int at : List.of(3, 7, 12, 35)) {
                    Report report = with(key + new StringBuilder(secret.reveal()).insert(at, typo)
                                    + "\n    debug: true\n")
                            .report();
                    assertTrue(report.hasErrors(), report::toString);
                    assertHidden(report.toString());
                }
            }
        }
    }

    @Test
    void fileWithASecretMustBePrivate() {
        String file = "    cluster-secret-file: /s\nwrite_files: [{path: /s, content: @, permissions: '%s'}]";
        assertEquals(
                List.of(FindingCode.EXPOSED_SECRET, FindingCode.CLUSTER_SECRET),
                codes(file.formatted("0644"), Deployment.UNKNOWN));
        assertEquals(List.of(FindingCode.CLUSTER_SECRET), codes(file.formatted("0600"), Deployment.UNKNOWN));
    }

    @Test
    void sizeMustMatchTheTokenAndTheMachines() {
        for (Deployment five : List.of(new Deployment(null, 5, null), new Deployment(null, null, 5))) {
            assertEquals(List.of(FindingCode.CLUSTER_SIZE), codes(KEY, five));
            assertEquals(List.of(), codes(KEY + "    cluster-size: 5", five));
        }
    }

    @Test
    void clientsButNotPeersMayUseBothSchemesOnOnePort() {
        String urls = "    cluster-secret-transition: true\n    listen-%s-urls: http://0.0.0.0:1,https://0.0.0.0:1";

        assertFalse(codes(KEY + urls.formatted("client"), Deployment.UNKNOWN).contains(FindingCode.PORT_CLASH));
        assertTrue(codes(KEY + urls.formatted("peer"), Deployment.UNKNOWN).contains(FindingCode.PORT_CLASH));
    }

    private List<FindingCode> codes(String lines, Deployment deployment) {
        return with(lines).report(deployment).findings().stream()
                .map(Finding::code)
                .toList();
    }

    private UserData with(String lines) {
        return new UserData.Document(DOCUMENT + lines.replace("@", secret.reveal()));
    }

    private void assertHidden(String output) {
        String text = secret.reveal();
        for (int i = ClusterSecret.PREFIX.length(); i + 10 <= text.length(); i++) {
            assertFalse(output.contains(text.substring(i, i + 10)), output);
        }
    }
}
