package io.muster.keyspace.server.proxy;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.etcd.SecretFlags;
import io.muster.common.os.Reason;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.condition.JobStatus;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.JoinProtocol;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches what a proxy with a cluster secret must learn from the members, once per second.
public final class MemberPoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberPoller.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /// One thing to fetch. If it fails, it is tried at the next member.
    public interface Task {
        BackgroundJob job();

        void poll(PolledMember member) throws IOException, InterruptedException;
    }

    /// A member's client URL, with a client that proves possession of the secret.
    public record PolledMember(WebClient http, String endpoint) {
        /// Posts a message as JSON, and reads the response.
        public <R extends Record> R ask(String path, Record message, Class<R> type)
                throws IOException, InterruptedException {
            WebResponse<byte[]> response = http.send(
                    WebRequest.of("POST", URI.create(endpoint + path), "application/json", JoinProtocol.write(message))
                            .within(LIMIT));
            if (response.status() != 200) {
                throw new IOException(path + " returned status " + response.status());
            }
            return JoinProtocol.read(response.body(), type);
        }
    }

    private final ClusterEndpoints endpoints;
    private final WebClient http;
    private final List<PollThread> threads;

    /// Starts to poll. Each task has a thread, so that one that needs a quorum does not delay the others.
    public MemberPoller(ClusterEndpoints endpoints, ClientTls holder, List<Task> tasks, ConditionList conditions) {
        this.endpoints = endpoints;
        this.http = BootstrapHttp.toPeers(holder);
        this.threads = tasks.stream()
                .map(task -> {
                    JobStatus status = conditions.add(task.job());
                    return new PollThread("proxy-poll", status.guard(() -> repeat(task, status)));
                })
                .toList();
    }

    @Override
    public void close() {
        threads.forEach(PollThread::close);
        http.close();
    }

    private void repeat(Task task, JobStatus status) {
        Set<String> failing = new HashSet<>();
        try {
            while (true) {
                pollOnce(task, failing)
                        .ifPresentOrElse(
                                problem -> status.failed(
                                        problem,
                                        "check that the proxy reaches the members' client URLs, and that its --cluster-secret-file is current and writable"),
                                status::succeeded);
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException _) {
            LOG.debug("stopped polling the members");
        }
    }

    // Returns the last failure, if no member has served the task.
    private Optional<String> pollOnce(Task task, Set<String> failing) throws InterruptedException {
        List<String> urls = endpoints.all().stream()
                .filter(url -> SecretFlags.plainUrl(url).isEmpty())
                .sorted(Comparator.comparing(failing::contains))
                .toList();
        failing.retainAll(urls);
        Optional<String> problem = Optional.empty();
        for (String url : urls) {
            try {
                task.poll(new PolledMember(http, url));
                failing.remove(url);
                return Optional.empty();
            } catch (IOException | RuntimeException e) {
                String reason = ClusterSecret.redact(Reason.of(e));
                problem = Optional.of(task.job().title() + " fails at " + url + ": " + reason);
                if (failing.add(url)) {
                    LOG.warn("proxy: cannot poll {}: {}", url, reason);
                }
            }
        }
        return problem;
    }
}
