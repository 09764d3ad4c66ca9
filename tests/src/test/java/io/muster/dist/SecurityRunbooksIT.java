package io.muster.dist;

import static io.muster.dist.PlainMachines.awaitNoProblems;
import static io.muster.dist.PlainMachines.awaitRunbook;
import static io.muster.dist.PlainMachines.etcdctl;
import static io.muster.dist.PlainMachines.start;

import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The runbooks for certificates, the cluster secret and background jobs, as printed.
@Tag("programs")
class SecurityRunbooksIT {
    // The certificates of TestAuthority are valid for two days, so doctor would warn of the renewed one too.
    private static final String NEW_CERTIFICATE =
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc";

    @TempDir
    private Path directory;

    private PlainMachines machines;

    @BeforeEach
    void prepare() {
        machines = new PlainMachines(directory);
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void certificateExpiry() {
        Runbook page = Runbook.of("certificate-expiry");
        RunbookMachine m1 = addWithTls();
        m1.settings.putAll(Map.of("ETCDCTL_API", "3", "ETCDCTL_CACERT", "ca.crt"));
        for (String prefix : List.of("ETCD_", "ETCD_PEER_")) {
            m1.settings.putAll(Map.of(prefix + "CERT_FILE", "member.crt", prefix + "KEY_FILE", "member.key"));
        }
        var _ = Prerequisites.program("openssl", "openssl");
        m1.type(NEW_CERTIFICATE + " -days 1 -subj /CN=ca -keyout ca.key -out ca.crt");
        issue(m1, 90);
        m1.type("cat ca.crt >> member.crt");
        start(m1);

        awaitRunbook(m1, "certificate-expiry");
        page.await(0, 0, m1::run);
        m1.type("openssl req -x509 -key ca.key -days 365 -subj /CN=ca -out ca.crt");
        issue(m1, 90);
        page.await(1, 0, m1::run);

        page.assertAllRun();
    }

    @Test
    void clusterSecret() {
        Runbook page = Runbook.of("cluster-secret");
        RunbookMachine m1 = addWithSecret();
        start(m1);
        m1.type("cp secret old && chmod 644 secret && chmod 711 .");

        awaitRunbook(m1, "cluster-secret");
        page.await(0, 0, m1::run);
        page.run(1, 0, m1::run);
        awaitNoProblems(m1);

        etcdctl(m1, "secret rotate");
        awaitRunbook(m1, "cluster-secret");
        page.run(2, 0, m1::run);
        awaitNoProblems(m1);

        m1.type("cp secret operator && cp old secret");
        m1.settings.put("ETCDCTL_CLUSTER_SECRET_FILE", "operator");
        awaitRunbook(m1, "cluster-secret");
        page.run(3, 0, m1::run);
        awaitNoProblems(m1);

        page.assertAllRun();
    }

    @Test
    void openKeys() {
        Runbook page = Runbook.of("open-ports");
        RunbookMachine m1 = addWithSecret();
        start(m1);
        m1.type("ETCDCTL_API=2 etcdctl --endpoints $CLIENT_URLS set /coreos.com/updateengine/rebootlock/semaphore {}");
        etcdctl(m1, "reserved open");

        awaitRunbook(m1, "open-ports");
        page.run(0, 0, m1::run);
        page.run(1, 0, m1::run);

        awaitNoProblems(m1);
        page.assertAllRun();
    }

    @Test
    void backgroundJob() throws IOException {
        Runbook page = Runbook.of("background-job");
        RunbookMachine m1 = addWithSecret();
        Path obstacle = Files.createFile(directory.resolve("run"));
        start(m1);

        page.await(0, 0, m1::run);
        Files.delete(obstacle);
        Files.createDirectories(obstacle.resolve("tls"));

        awaitNoProblems(m1);
        page.assertAllRun();
    }

    private RunbookMachine addWithTls() {
        RunbookMachine machine = machines.add("m1");
        machine.settings.replaceAll((_, value) -> value.replace("http://", "https://"));
        return machine;
    }

    private RunbookMachine addWithSecret() {
        RunbookMachine machine = addWithTls();
        machine.type("umask 077 && etcdctl secret new > secret");
        String file = directory.resolve("secret").toString();
        machine.settings.putAll(Map.of(
                "ETCD_CLUSTER_SECRET_FILE", file,
                "ETCDCTL_CLUSTER_SECRET_FILE", file,
                "ETCD_LOCAL_TLS_DIR", directory.resolve("run/tls").toString()));
        return machine;
    }

    private static void issue(RunbookMachine machine, int days) {
        machine.type(NEW_CERTIFICATE + " -days " + days + " -subj /CN=member -keyout member.key -out member.crt"
                + " -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE");
    }
}
