package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name: a\nsnapshot-count: 500\n",
                "\uFEFFname: a\r\nsnapshot-count: 500",
                "---\nName: 'a' # comment\nsnapshot-count: 5.0e+02\n---\n",
                "{\n\t\"name\": \"a\",\n\t\"snapshot-count\": 500\n}",
                "x: &x {name: a}\ny: &y {name: b, snapshot-count: 500}\n<<: [*x, *y]",
                "x: &x\n  y: &y\n    \uD83D\uDE00: &n a\n    snapshot-count: !!int &c 500\nname: *n\nsnapshot-count: *c",
                "x: &x {<<: &y {name: a}}\nname: b\n<<: *x\nsnapshot-count: 500\nauth-token: simple,a=b",
                "x: &n b\ny: !!str # comment\n  &n a\nname: *n\nsnapshot-count: 500",
                "<<: {name: a}\nsnapshot-count: 0x1f4",
                "name: b\nname: a\nsnapshot-count: \"500\"\nproxy: off"
            })
    void readsEveryNotation(String text) throws Exception {
        ServerConfig config = parse(text);

        assertEquals("a", config.name());
        assertEquals(500, config.raft().snapshotCount());
    }

    @Test
    void backslashesEscapeOnlyBetweenDoubleQuotes() throws Exception {
        assertEquals("a/b'c\\/d", parse("name: \"a\\/b\\'c\\\\/d\"").name());
        assertEquals("a\\/b\\", parse("name: 'a\\/b\\'").name());
        assertEquals("a\\/b", parse("name: a\\/b").name());
    }

    @Test
    void emptyValuesAreDefaults() throws Exception {
        ServerConfig config = parse("""
                data-dir:
                wal-dir: ""
                cors: ~
                discovery:
                discovery-fallback: 'proxy'
                discovery-srv:
                initial-cluster:
                listen-client-urls: http://localhost:2379
                cipher-suites: []
                client-transport-security:
                peer-transport-security:
                  cert-file:
                  client-cert-auth: false
                  peer-client-cert-auth: false
                  allowed-cn:
                  allowed-hostname:
                """);

        assertEquals(Path.of("default.etcd"), config.dataDir());
        assertEquals(ServerMode.MEMBER, config.mode());
        assertEquals(List.of(), config.logging().warnings());
    }

    @Test
    void clientsHaveAllowedCnsAndValidityZeroIsTheDefault() throws Exception {
        TlsConfig tls = parse("""
                self-signed-cert-validity: 0
                client-transport-security: {allowed-cn: [app]}
                peer-transport-security: {auto-tls: true}
                """).tls();

        assertEquals(List.of("app"), tls.clients().rules().allowedCns());
        assertEquals(1, tls.selfSignedYears());
    }

    @Test
    void sectionsListsAndNanosecondsBecomeFlags() throws IOException {
        FlagValues values = new FlagValues(List.of("--config-file", write("""
                client-transport-security: &tls
                  cert-file: c.crt
                  client-cert-auth: yes
                  allowed-hostname: [x, y]
                peer-transport-security:
                  <<: *tls
                  trusted-ca-file: ca.crt
                  allowed-cn:
                    - one
                    - two
                  skip-client-san-verification: true
                socket-options: {reuse-port: true}
                experimental-watch-progress-notify-interval: 5000000000
                experimental-snapshot-catch-up-entries: 9
                discovery-config:
                  token: t
                  client:
                    endpoints: ["h:1", "i:2"]
                    dial-timeout: 3000000000
                    secure: {cacert: d.crt}
                    auth: {username: u, password: p}
                """)), Map.of());

        assertEquals(List.of(), values.faults());
        """
        cert-file=c.crt
        client-cert-auth=true
        client-cert-allowed-hostname=x,y
        peer-cert-file=c.crt
        peer-client-cert-auth=true
        peer-trusted-ca-file=ca.crt
        peer-cert-allowed-cn=one,two
        peer-cert-allowed-hostname=x,y
        peer-skip-client-san-verification=true
        socket-reuse-port=true
        experimental-watch-progress-notify-interval=5000000000ns
        experimental-snapshot-catchup-entries=9
        discovery-token=t
        discovery-endpoints=h:1,i:2
        discovery-dial-timeout=3000000000ns
        discovery-cacert=d.crt
        discovery-user=u
        discovery-password=p
        """.lines().map(line -> line.split("=", 2)).forEach(flag -> assertEquals(flag[1], values.text(flag[0])));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "client-transport-security: {client-cert-aut: true} | unknown key client-transport-security.client-cert-aut",
                "client-transport-securty: {cert-file: c}           | unknown key client-transport-securty",
                "client-transport-security: {allowed-cn: [a], allowed-hostname: [b]} | --client-cert-allowed-cn and",
                "enable_v2: false                                   | unknown key enable_v2",
                "data_dir: /var/lib/etcd                            | unknown key data_dir",
                "peer-transport-security: true                      | below peer-transport-security",
                "peer-transport-security: {allowed-cn: [\"a,b\"]}   | without commas",
                "{cert-file: a, client-transport-security: {cert-file: b}} | contradicts",
                "data-dir: [a, b]                                   | etcd.yml:1: data-dir takes a single value",
                "enable-v2: maybe                                   | use true or false",
                "election-timeout: 1s                               | invalid value \"1s\"",
                "compat: 0.4                                        | --compat=0.4",
                "name: [a                                           | not valid YAML or JSON: line 1",
                "name: *a                                           | the alias *a has no anchor",
                "x: &x {<<: *x}                                     | the alias *x has no anchor",
                "<<: [a]                                            | takes a mapping or a list of mappings",
                "auth-token: simple,a                               | --auth-token is invalid",
                "auth-token: jwt,a=b                                | --auth-token is invalid",
                "name: @a                                           | cannot start any token",
                "ETCD_NAME=a                                        | key: value"
            })
    void refusesByName(String text, String message) {
        String refusal = String.valueOf(
                assertThrows(StartFailure.class, () -> parse(text)).getMessage());

        assertTrue(refusal.contains(message), refusal);
    }

    @Test
    void refusesOtherEncodingsAndHugeFiles() throws IOException {
        Path latin = Files.write(dir.resolve("latin"), "name: é".getBytes(StandardCharsets.ISO_8859_1));

        assertTrue(faults(latin.toString()).contains("not UTF-8"));
        assertTrue(faults(write("#".repeat((1 << 20) + 1))).contains("larger than"));
        assertTrue(faults(write("name: a\n---\nenable-v2: false")).contains("second YAML document"));
        assertTrue(faults(write("Peer-Transport-Security: {allowed-cn: a}\npeer-transport-security: {}"))
                .contains("in another case"));
    }

    @Test
    void otherUnknownKeysOnlyWarn() throws Exception {
        assertEquals(
                List.of(dir.resolve("etcd.yml") + ":2: unknown key colour is ignored"),
                parse("name: a\ncolour: red").logging().warnings());
    }

    @Test
    void fileReplacesFlagsAndVariablesOfEtcdButNotThoseOfMuster() throws Exception {
        ServerConfig config = ServerConfig.parse(
                List.of("--config-file=" + write("name: file\nwatch-history: 5"), "--name=flag", "--watch-history=7"),
                Map.of("ETCD_CONFIG_FILE", "other", "ETCD_DATA_DIR", "d", "ETCD_DEBUG", "bad", "ETCD_NO_UI", "true"));

        assertEquals(Path.of("file.etcd"), config.dataDir());
        assertEquals(7, config.raft().watchHistory());
        assertFalse(config.clients().pages());
        assertTrue(config.logging().warnings().getFirst().contains("--name, ETCD_DATA_DIR, ETCD_DEBUG;"));
    }

    private static String faults(String file) {
        return new FlagValues(List.of("--config-file", file), Map.of()).faults().toString();
    }

    private ServerConfig parse(String text) throws IOException, StartFailure {
        return ServerConfig.parse(List.of(), Map.of("ETCD_CONFIG_FILE", write(text)));
    }

    private String write(String text) throws IOException {
        return Files.writeString(dir.resolve("etcd.yml"), text).toString();
    }
}
