package io.muster.cloudconfig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecuritySettingTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "coreos: {etcd2: {client-cert-auht: true}}",
                "coreos: {etcd2: {enabel-v2: false}}",
                "coreos: {etcd2: {ETCD_CLIENT_CERT_AUTH: true}}",
                "coreos: {etcd2: {client-cert-auth: 'true'}}",
                "coreos: {etcd2: {enable-v2: 0}}",
                "coreos: {etcd2: {cipher-suites: [a, b]}}",
                "coreos: {etcd2: {client-cert-auth: true, client_cert_auth: false}}",
                "coreos: {etcd2: {client-transport-security: {cert-file: /c}}}",
                "coreos: {etcd2: {listen-cleint-urls: 'https://h:1'}}",
                "coreos: {etcd2: {config-file: /f, enable-v2: false}}",
                "coreos: {etcd2: [{client-cert-auth: true}]}",
                "coreos:\n  etcd2:\n    client-cert-auth:true",
                "coreos:\n  etcd2:\n  peer-cert-allowed-cn: member",
                "coreos:\n  etcd2:\n    name: a\nenable-v2: false",
                "coreos: {etcd3: {trusted-ca-file: /ca}}",
                "coreos: {fleet: {client-cert-auth: true}}",
                "coreos: {fleet: {api-token-fiel: /t}}",
                "coreos: {etcd2: {name: a}, etcd: {ca-file: /ca}}",
                "coreos: {etcd2: {no-ui: true}, etcd: {enable-v2: false}}",
                "coreos: {units: [{name: etcd2.service, client-cert-auth: true}]}",
                "coreos: {units: [{name: etcd2.service, dropins: [{name: a.conf, content: Environment=ETCD_ENABLE_V2=0}]}]}",
                "coreos: {units: [{name: etcd2.service, drop-ins: [{name: a, content: Environment=ETCD_ENABLE_V2=0}]}]}",
                "coreos: {}\netcd2: {auto-tls: true}",
                "coreos: {}\n---\ncoreos:\n  etcd2:\n    enable-v2: false"
            })
    void documentIsRejected(String text) {
        for (Scope scope : Scope.values()) {
            CloudConfigParser.Parsed parsed = parse(text, scope);
            assertEquals(CloudConfig.EMPTY, parsed.config());
            assertTrue(
                    parsed.report().findings().stream()
                            .anyMatch(finding -> finding.code() == FindingCode.SECURITY_SETTING),
                    parsed.report()::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "coreos: {etcd2: {listen-cleint-urls: 'http://h:1', debug: 'true', cert-file: }}",
                "coreos: {fleet: {etcd-key-prefx: /f}, ssh_authorized_keys: [a], users: [{name: a, passwd: b}]}",
                "ssh_authorised_keys: [a]\nssh_pwauth: true\npassword: a\nca_certs: {trusted: [a]}\nchef: {cert_file: /c}",
                "runcmd: [etcdctl --ca-file /ca ls]\nusers: [{name: a, lock_passwd: true}]",
                "etcd-tls: &tls {cert-file: /c, key-file: /k}\ncoreos: {etcd2: {<<: *tls}}",
                "coreos: {etcd2: {trusted-ca-file: /ca}, etcd: {ca-file: /ca}}",
                "coreos: {etcd2: {config-file: /f, join-user: 'a:b'}}"
            })
    void otherMistakesAreTolerated(String text) {
        Report report = parse(text, Scope.ALL).report();
        assertFalse(report.hasErrors(), report::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "join: auto\n    join-user: hush",
                "join-user: root:$hush<hush>",
                "join-user: “root:hush”",
                "join-user:root:hush",
                "join-user root:hush",
                "{discovery-password:hush}",
                "join-usr: root:hush",
                "join: http://root:hush@h:2379",
                "advertise-client-urls: http://root:hush@h:2379"
            })
    void findingsDoNotShowPasswords(String line) {
        Report report = parse("coreos:\n  etcd2:\n    " + line, Scope.ALL).report();
        assertTrue(report.findings().stream().anyMatch(finding -> finding.code() != FindingCode.NOT_STARTED));
        assertFalse(report.toString().contains("hush"), report::toString);
    }

    private static CloudConfigParser.Parsed parse(String text, Scope scope) {
        return CloudConfigParser.parse(new UserData.Document("#cloud-config\n" + text + "\n"), scope, Addresses.NONE);
    }
}
