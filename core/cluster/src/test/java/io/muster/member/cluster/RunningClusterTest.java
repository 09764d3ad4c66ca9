package io.muster.member.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.muster.http.client.WebClient;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RunningClusterTest {
    @Test
    void aMemberThatMissesOneRequestAndIsSlowIsFound() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        HttpServer member = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        member.createContext("/members", exchange -> {
            try (exchange) {
                boolean second = requests.incrementAndGet() == 2;
                if (second) {
                    // Longer than the timeout of the first request.
                    Thread.sleep(2500);
                }
                exchange.getResponseHeaders().set("X-Etcd-Cluster-ID", "7");
                exchange.sendResponseHeaders(second ? 200 : 503, 2);
                exchange.getResponseBody().write("[]".getBytes(StandardCharsets.UTF_8));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        member.start();
        List<String> urls = List.of("http://127.0.0.1:" + member.getAddress().getPort());
        try (WebClient http = BootstrapHttp.open(Optional.empty())) {
            // Repeated, because a busy machine may let the second request time out, too.
            Eventually.await("a response to the second request", () -> {
                requests.set(0);
                return RunningCluster.askTwice(http, urls, _ -> {}).isPresent();
            });
        } finally {
            member.stop(0);
        }
    }

    @Test
    void aMemberThatHangsDoesNotDelayTheResponseOfAnother() throws IOException, InterruptedException {
        CountDownLatch hangs = new CountDownLatch(1);
        HttpServer members = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        members.setExecutor(Thread::startVirtualThread);
        members.createContext("/hung/members", _ -> hangs.countDown());
        members.createContext("/well/members", exchange -> {
            try (exchange) {
                hangs.await();
                exchange.getResponseHeaders().set("X-Etcd-Cluster-ID", "7");
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write("[]".getBytes(StandardCharsets.UTF_8));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        members.start();
        String base = "http://127.0.0.1:" + members.getAddress().getPort();
        try (WebClient http = BootstrapHttp.open(Optional.empty())) {
            List<String> failures = new CopyOnWriteArrayList<>();
            Optional<RunningCluster> found =
                    RunningCluster.askTwice(http, List.of(base + "/hung", base + "/well"), failures::add);
            assertEquals(Optional.of(7L), found.map(RunningCluster::clusterId));
            assertEquals(List.of(), failures, "the request that hangs is cancelled before its timeout");
        } finally {
            members.stop(0);
        }
    }
}
