package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The rendered manifests. `./muster kubernetes` runs them.
@Tag("integration")
class HelmChartTest {
    private static final String CHART =
            Path.of("../dist/helm/muster").toAbsolutePath().toString();
    private static final String MONITORING =
            "monitoring.serviceMonitor=true,monitoring.alerts=true,monitoring.dashboard=true";
    private static final String TIMELINE = "0123456789abcdef-0123456789abcdef-";
    private static final YAMLMapper YAML = new YAMLMapper();

    @TempDir
    private Path directory;

    @BeforeEach
    void requireHelm() {
        Prerequisites.program("helm");
    }

    @Test
    void passesLint() {
        run(0, "helm", "lint", "--strict", CHART, "--set", MONITORING);
    }

    @Test
    void theDefaultIsAClosedClusterWithoutPrivileges() throws Exception {
        Map<String, JsonNode> objects = render("replicas=3");
        JsonNode template = object(objects, "StatefulSet/db-muster").at("/spec/template");
        ServerConfig config = config(objects);
        assertTrue(config.tls().secret().isPresent());
        assertEquals(
                "https://db-muster-2.db-muster-members.store.svc.cluster.local:2380",
                config.pod().orElseThrow().peerUrlOf(2));
        assertEquals("kubectl -n store", config.pod().orElseThrow().kubectl());
        assertTrue(CertifiedHosts.of(config)
                .current()
                .containsAll(List.of("db-muster", "db-muster.store.svc", "db-muster.store.svc.cluster.local")));
        assertTrue(template.at("/spec/securityContext/runAsNonRoot").asBoolean());
        assertTrue(template.at("/spec/containers/0/securityContext/readOnlyRootFilesystem")
                .asBoolean());
        Duration grace = Duration.ofSeconds(
                template.at("/spec/terminationGracePeriodSeconds").asInt());
        assertEquals(grace.minusSeconds(20), config.pod().orElseThrow().stopDelayMax());
        assertTrue(grace.toDays() > 1, "a needed pod must outlast the repair of a node");
        for (JsonNode selector : List.of(
                object(objects, "Service/db-muster").at("/spec/selector"),
                object(objects, "Service/db-muster-members").at("/spec/selector"),
                object(objects, "PodDisruptionBudget/db-muster").at("/spec/selector/matchLabels"),
                template.at("/spec/affinity").findPath("matchLabels"))) {
            assertEquals(template.at("/metadata/labels"), selector);
        }
        assertEquals(
                template,
                object(render("replicas=5"), "StatefulSet/db-muster").at("/spec/template"),
                "scaling must restart no pod");
    }

    @Test
    void rendersNoSecretAndLetsThePodsOnlyCreateOne() throws Exception {
        Map<String, JsonNode> objects = render("replicas=3");
        assertEquals(objects, render("replicas=3"));
        assertFalse(objects.containsKey("Secret/db-muster"));
        assertFalse(object(objects, "ConfigMap/db-muster").has("data"), "an apply must keep the pods' record");
        assertEquals("db-muster", config(objects).pod().orElseThrow().generatedSecret());
        assertTrue(object(objects, "StatefulSet/db-muster").findPath("optional").asBoolean());
        assertEquals(List.of("[create]", "[get][db-muster]"), secretRights(objects));
    }

    @Test
    void certificatesForApplicationsRestartNoPod() throws IOException {
        Map<String, JsonNode> objects = render("tls.certificates[0].name=app,tls.certificates[0].secret=app-etcd");
        JsonNode set = object(objects, "StatefulSet/db-muster");
        assertEquals(
                "[{\"name\":\"app\",\"secret\":\"app-etcd\"}]",
                set.at("/metadata/annotations/certificates").asText());
        assertEquals(object(render("replicas=3"), "StatefulSet/db-muster").path("spec"), set.path("spec"));
        assertEquals(List.of("[create]", "[get][db-muster]", "[get,patch][app-etcd]"), secretRights(objects));
    }

    @Test
    void theAuditLogIsOnTheVolume() throws Exception {
        var audit = config(render("audit.enabled=true,audit.reads=true,audit.maxMiB=4096"))
                .audit()
                .orElseThrow();

        assertEquals(Path.of("/var/lib/etcd/audit.log"), audit.file());
        assertEquals(4L << 30, audit.maxBytes());
        assertTrue(audit.reads());
    }

    @Test
    void extraHostsEnterTheCertificates() throws Exception {
        List<String> hosts = List.of("a_b.example.com", "*.example.com", "10.0.0.255", "fd00::1", "1:2:3:4:5:6:7:8");
        ServerConfig config = config(render("tls.extraHosts={" + String.join(",", hosts) + "}"));
        assertTrue(CertifiedHosts.of(config).current().containsAll(hosts));
    }

    @Test
    void runningPodsLearnOfMaintenance() throws IOException {
        assertTrue(object(render("maintenance=true"), "StatefulSet/db-muster")
                .at("/metadata/annotations")
                .has("maintenance"));
    }

    @Test
    void plainHttpIsOneValue() throws Exception {
        Map<String, JsonNode> objects = render("tls.enabled=false");
        assertEquals(
                List.of("http://db-muster-1.db-muster-members.store.svc.cluster.local:2379"),
                config(objects).clientUrls());
        assertEquals(List.of(), secretRights(objects));
    }

    @Test
    void existingSecretsReachThePod() throws IOException {
        Map<String, JsonNode> objects =
                render("tls.existingSecret=own,backup.url=s3://b/p,backup.keySecret=key,backup.credentialsSecret=aws");
        JsonNode set = object(objects, "StatefulSet/db-muster");
        assertEquals(List.of(), secretRights(objects));
        assertFalse(variables(objects).containsKey("MUSTER_GENERATED_SECRET"));
        assertTrue(set.findPath("optional").isMissingNode());
        assertEquals(List.of("own", "key"), set.findValuesAsText("secretName"));
        assertEquals("aws", set.findPath("secretRef").path("name").asText());
        assertEquals("s3://b/p", variables(objects).get("ETCD_BACKUP_URL"));
        assertEquals("/etc/muster/backup/backup-key", variables(objects).get("ETCD_BACKUP_KEY_FILE"));
    }

    @Test
    void anAutomaticRestoreIsOneValueAndNeedsNoFurtherRights() throws Exception {
        Map<String, JsonNode> plain = render("backup.url=s3://b/p");
        Map<String, JsonNode> objects = render("backup.url=s3://b/p,backup.restoreAfter=1h30m");
        assertEquals(Duration.ZERO, config(plain).backup().orElseThrow().restoreAfter());
        assertEquals(
                Duration.ofMinutes(90), config(objects).backup().orElseThrow().restoreAfter());
        for (String name : List.of("Role/db-muster", "ConfigMap/db-muster")) {
            assertEquals(object(plain, name), object(objects, name));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"always", TIMELINE + "1", "{" + TIMELINE + "1," + TIMELINE + "2}"})
    void theChoiceToStartEmptyReachesThePod(String value) throws Exception {
        ServerConfig config = config(render("backup.url=s3://b/p,backup.startEmpty=" + value));
        assertEquals(
                value.replaceAll("[{}]", ""),
                String.join(",", config.backup().orElseThrow().startEmpty()));
    }

    @Test
    void etcdctlHasLessMemoryOnlyBesideAMember() throws IOException {
        assertEquals("-XX:MaxRAMPercentage=15", variables(render("replicas=3")).get("MUSTER_ETCDCTL_JAVA_OPTS"));
        assertFalse(variables(render("maintenance=true")).containsKey("MUSTER_ETCDCTL_JAVA_OPTS"));
    }

    @Test
    void theAlertsAreValidAndLimitedToTheRelease() throws IOException {
        Map<String, JsonNode> objects = render(MONITORING);
        JsonNode rules = object(objects, "PrometheusRule/db-muster").path("spec");
        String job = object(objects, "ServiceMonitor/db-muster")
                .findPath("replacement")
                .asText();
        assertTrue(rules.findValuesAsText("expr").contains("etcd_server_has_leader{job=\"" + job + "\"} == 0"));
        rules.findValuesAsText("expr").forEach(expression -> assertTrue(expression.contains(job), expression));
        YAML.writeValue(directory.resolve("rules.yaml").toFile(), rules);
        run(
                0,
                Prerequisites.program("promtool", "prometheus").toString(),
                "check",
                "rules",
                directory.resolve("rules.yaml").toString());
        assertEquals(
                Files.readString(Path.of("../docs/monitoring/dashboard.json")),
                object(objects, "ConfigMap/db-muster-dashboard")
                        .at("/data/muster.json")
                        .asText());
    }

    @ParameterizedTest
    @CsvSource({
        "replicaCount=3, replicaCount",
        "replicas=-1, replicas",
        "tls.enabled=no, enabled",
        "tls.enabled=null, enabled",
        "backup.keySecret=key, backup.url",
        "backup.restoreAfter=10m, need backup.url",
        "backup.startEmpty=always, need backup.url",
        "'backup.url=/b,backup.restoreAfter=600', restoreAfter",
        "'backup.url=/b,backup.restoreAfter=19s', 19s is too short",
        "'backup.url=/b,backup.restoreAfter=10m,tls.enabled=false', contradicts tls.enabled",
        "'backup.url=/b,backup.restoreAfter=10m,backup.startEmpty=always', contradicts backup.startEmpty",
        "'backup.url=/b,backup.startEmpty=yes', startEmpty",
        "'tls.enabled=false,tls.existingSecret=own', contradicts",
        "'tls.enabled=false,tls.certificates[0].name=a,tls.certificates[0].secret=a', contradict",
        "'tls.existingSecret=own,tls.certificates[0].name=a,tls.certificates[0].secret=own', another use",
        "tls.certificates[0].name=a, secret",
        "tls.extraHosts={a.example.com:2379}, a.example.com:2379 in tls.extraHosts",
        "tls.extraHosts={10.0.0.1:2379}, without a port",
        "tls.extraHosts={10.0.0.256}, 10.0.0.256 in",
        "tls.extraHosts={0.0.0.0}, 0.0.0.0 in",
        "tls.extraHosts={a.*.com}, a.*.com in",
        "tls.extraHosts={fd00::1::2}, fd00::1::2 in",
        "terminationGracePeriodSeconds=30, terminationGracePeriodSeconds",
        "monitoring.alerts=true, serviceMonitor"
    })
    void refusesWrongValues(String values, String cause) {
        String output = run(1, "helm", "template", CHART, "--set", values);
        assertTrue(output.contains(cause), output);
    }

    private Map<String, JsonNode> render(String values) throws IOException {
        String output = run(0, "helm", "template", "db", CHART, "--namespace=store", "--set", values);
        try (MappingIterator<JsonNode> documents =
                YAML.readerFor(JsonNode.class).readValues(output.substring(output.indexOf("---\n")))) {
            return documents.readAll().stream()
                    .collect(Collectors.toMap(
                            each -> each.path("kind").asText() + "/"
                                    + each.at("/metadata/name").asText(),
                            each -> each));
        }
    }

    private static List<String> secretRights(Map<String, JsonNode> objects) {
        return object(objects, "Role/db-muster")
                .path("rules")
                .valueStream()
                .filter(rule -> rule.path("resources").toString().contains("secrets"))
                .map(rule -> (rule.path("verbs").toString() + rule.path("resourceNames")).replace("\"", ""))
                .toList();
    }

    private static JsonNode object(Map<String, JsonNode> objects, String name) {
        return Objects.requireNonNull(objects.get(name), name);
    }

    private static ServerConfig config(Map<String, JsonNode> objects) throws StartFailure {
        return ServerConfig.parse(List.of(), variables(objects));
    }

    private static Map<String, String> variables(Map<String, JsonNode> objects) {
        Map<String, String> variables = new HashMap<>();
        for (JsonNode variable : object(objects, "StatefulSet/db-muster").findPath("env")) {
            String value = variable.has("valueFrom")
                    ? "db-muster-1"
                    : variable.path("value").asText();
            variables.put(
                    variable.path("name").asText(),
                    value.replace("$(ETCD_NAME)", variables.getOrDefault("ETCD_NAME", "")));
        }
        return variables;
    }

    private String run(int exitCode, String... command) {
        try (ServerProcess process =
                ServerProcess.start("run-" + UUID.randomUUID(), directory, Map.of(), List.of(command))) {
            assertEquals(exitCode, process.exitCode(Duration.ofMinutes(2)), process::output);
            return process.output();
        }
    }
}
