package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.commonmark.node.FencedCodeBlock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands and programs of "Connect an application" against a member with a cluster secret. The member has
/// the first of the page's three endpoints, and the other two are down.
@Tag("programs")
class ConnectPageIT {
    private static final Path PAGE = Reactor.ROOT.resolve("docs/use/connect.md");

    /// Go first compiles etcd's client and its dependencies.
    private static final int LIMIT_SECONDS = 600;

    private final MarkdownPage page = new MarkdownPage(PAGE);
    private final int firstPort = Ports.free(4);

    @TempDir
    private Path directory;

    @Test
    void javaExample() throws IOException {
        followPage("java", "App.java");
    }

    @Test
    void pythonExample() throws IOException {
        Tool.requirePython("etcd3", "python3-etcd3");
        followPage("python", "app.py");
    }

    @Test
    void goExample() throws IOException {
        Prerequisites.program("go", "golang-go");
        Prerequisites.require(
                Files.isDirectory(Path.of("/usr/share/gocode/src/go.etcd.io/etcd/clientv3")),
                "etcd's Go client is not installed (Debian: apt-get install golang-etcd-server-dev)");
        followPage("go", "app.go");
    }

    @Test
    void pageNamesTheTestedJetcd() throws IOException {
        String pom = Files.readString(Reactor.ROOT.resolve("pom.xml"));
        String version = pom.replaceFirst("(?s).*<jetcd.version>(.*?)<.*", "$1");

        assertTrue(Files.readString(PAGE).contains("`io.etcd:jetcd-core:" + version + "`"), version);
    }

    private void followPage(String language, String file) throws IOException {
        Files.writeString(directory.resolve(file), block(language, ""));
        shell("umask 077; etcdctl secret new >secret");
        try (ServerProcess member = startMember()) {
            Eventually.await("the member", () -> {
                member.requireAlive();
                return member.output().contains("ready to serve client requests");
            });
            String issue = block("sh", "cert issue");
            String output = shell(withLocalEndpoints("{\n" + issue + "} >&2\n") + block("sh", file));
            assertEquals(block("text", ""), output);

            Path certificate = directory.resolve("tls/cert.pem");
            String issued = Files.readString(certificate);
            String export = issue.lines().findFirst().orElseThrow();
            shell(withLocalEndpoints(export) + "\nrm secret\n" + block("sh", "cert renew"));
            assertNotEquals(issued, Files.readString(certificate));
        }
    }

    private ServerProcess startMember() {
        String peerUrl = url(3);
        return ServerProcess.start(
                "member",
                directory,
                Map.of(),
                List.of(
                        Image.current().program("etcd").toString(),
                        "--name=member",
                        "--data-dir=data",
                        "--cluster-secret-file=secret",
                        "--listen-client-urls=" + url(0),
                        "--advertise-client-urls=" + url(0),
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=member=" + peerUrl));
    }

    private String withLocalEndpoints(String script) {
        String printed = "https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379";
        assertTrue(script.contains(printed), script);
        return script.replace(printed, String.join(",", url(0), url(1), url(2)));
    }

    private String url(int offset) {
        return "https://127.0.0.1:" + (firstPort + offset);
    }

    private String block(String language, String part) {
        return page.codeBlocks().stream()
                .filter(block -> language.equals(block.getInfo()))
                .map(FencedCodeBlock::getLiteral)
                .filter(text -> text.contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + language + " block with '" + part + "'"));
    }

    /// The standard output of a script that must succeed. `timeout` also ends the programs that it has started.
    private String shell(String script) {
        String path = String.join(
                File.pathSeparator,
                Image.current().home().resolve("bin").toString(),
                Path.of(System.getProperty("java.home"), "bin").toString(),
                System.getenv().getOrDefault("PATH", ""));
        Command run = Command.run(
                directory,
                Map.of(
                        "PATH",
                        path,
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "ETCDCTL_DIAL_TIMEOUT",
                        "20s",
                        "ETCDCTL_COMMAND_TIMEOUT",
                        "30s"),
                List.of("timeout", String.valueOf(LIMIT_SECONDS), "bash", "-ec", script),
                Duration.ofSeconds(LIMIT_SECONDS + 30));
        assertEquals(0, run.exitCode(), script + run.output() + run.errors());
        return run.output();
    }
}
