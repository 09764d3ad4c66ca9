package io.muster.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The most detailed log of a member and a proxy has no value, password or token.
@Tag("ci")
class DebugLogIT {
    private static final String MARK = "MARKED";
    private static final String ENCODED = base64(MARK);
    private static final String BASIC = base64("root:" + MARK);

    private final Path directory;
    private final List<Process> started = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    DebugLogIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stop() {
        http.shutdownNow();
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void markedRequestsLeaveNoMark() throws Exception {
        String member = url();
        String proxy = url();
        String peer = url();
        String cluster = "--initial-cluster=m=" + peer;
        start("m", member, cluster, "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer);
        start("p", proxy, cluster, "--proxy=on");
        Eventually.await("the proxy", () -> send("POST", proxy + "/v3/kv/range", "{'key':'YQ=='}") == 200);
        assertEquals(201, send("PUT", member + "/v2/auth/users/root", "{'user':'root','password':'MARKED'}"));

        sendMarked(member);
        assertEquals(200, send("PUT", member + "/v2/auth/enable", ""));
        assertEquals(204, send("PUT", member + "/config/local/log", "{'Level':'TRACE'}"));
        sendMarked(proxy);

        for (String name : List.of("m", "p")) {
            String log = Files.readString(directory.resolve(name + ".log"));
            assertTrue(log.contains("[PUT] /v2/keys/a?...&ttl=500 remote:"), log);
            for (String secret : List.of(MARK, ENCODED, BASIC)) {
                assertFalse(log.contains(secret), log);
            }
        }
    }

    private void sendMarked(String url) throws Exception {
        assertEquals(2, send("PUT", url + "/v2/keys/a?value=MARKED&ttl=500", "") / 100);
        assertEquals(412, send("PUT", url + "/v2/keys/a?prevValue=MARKED2", "value=MARKED"));
        assertEquals(412, send("DELETE", url + "/v2/keys/a?prev%56alue=MARKED2&MARKED", ""));
        assertEquals(400, send("PUT", url + "/v2/keys/a?ttl=MARKED&value=%ffMARKED", ""));
        assertEquals(200, send("GET", url + "/v2/keys/a?token=MARKED", ""));
        send("POST", url + "/v3/kv/put?access_token=MARKED", "{'key':'YQ==','value':'" + ENCODED + "'}");
        send("POST", url + "/v3/kv/put", "{'key':'YQ==','value':MARKED}");
        send("POST", url + "/v3/auth/authenticate", "{'name':'root','password':'MARKED2'}");
        for (String page : List.of("/log-in", "/kv/log-in", "/keys", "/kv/key")) {
            send("POST", url + page + "?search=MARKED", "name=root&password=MARKED&action=save&key=a&value=MARKED");
        }
        var etcdctl = new ProcessBuilder(
                        Image.current().program("etcdctl").toString(),
                        "--endpoints=" + url,
                        "--user=root:MARKED",
                        "--command-timeout=60s",
                        "--dial-timeout=60s",
                        "put",
                        "a",
                        MARK)
                .redirectErrorStream(true);
        etcdctl.environment().put("ETCDCTL_API", "3");
        Process put = etcdctl.start();
        String output = new String(put.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, put.waitFor(), output);
    }

    private int send(String method, String url, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded")
                .header("Accept", url.matches(".*/v[23]/.*") ? "*/*" : "text/html")
                .header("Authorization", "Basic " + BASIC)
                .header("Cookie", "other=" + MARK)
                .method(method, BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return http.send(request, BodyHandlers.discarding()).statusCode();
    }

    private void start(String name, String url, String... flags) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Image.current().program("etcd").toString(),
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--log-level=debug",
                "--enable-v2=true",
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url));
        command.addAll(List.of(flags));
        started.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start());
    }

    private static String url() {
        return "http://127.0.0.1:" + Ports.free();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
