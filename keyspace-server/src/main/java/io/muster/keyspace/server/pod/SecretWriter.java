package io.muster.keyspace.server.pod;

import io.muster.api.clients.CertificateRecorder;
import io.muster.common.os.Reason;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretSettings;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.server.config.PodSettings;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.pod.CertificateOrder.Plan;
import io.muster.member.Member;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the Secrets of a running pod current. The leader writes the certificates for applications, and any
/// member creates the generated cluster secret again if its Secret was deleted.
public final class SecretWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecretWriter.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final PodSettings pod;
    private final SecretSettings secret;
    private final Member member;
    private final JobStatus status;
    private final Thread thread;

    private SecretWriter(ServerConfig config, PodSettings pod, SecretSettings secret, Member member) {
        this.config = config;
        this.pod = pod;
        this.secret = secret;
        this.member = member;
        this.status = member.conditions().add(BackgroundJob.POD_SECRETS);
        this.thread = Thread.ofPlatform().name("pod-secrets").daemon().unstarted(status.guard(this::run));
    }

    /// Empty for a member that is not a pod, or has no cluster secret.
    public static Optional<SecretWriter> begin(ServerConfig config, Member member) {
        Optional<SecretWriter> writer = config.pod()
                .flatMap(pod ->
                        config.tls().secret().map(given -> new SecretWriter(config, pod, given.settings(), member)));
        writer.ifPresent(created -> created.thread.start());
        return writer;
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try (KubernetesApi api = new KubernetesApi(pod)) {
            for (List<Plan.Refuse> logged = List.of(); ; Thread.sleep(INTERVAL)) {
                List<Plan.Refuse> failures = round(api);
                report(failures);
                if (!failures.equals(logged)) {
                    failures.forEach(failure -> LOG.warn("{}; {}", failure.problem(), failure.remedy()));
                    logged = failures;
                }
            }
        } catch (IOException e) {
            status.failed("no Secret is written: " + Reason.of(e), "mount the service account, and restart the pod");
        } catch (InterruptedException _) {
            // The member stops.
        }
    }

    private List<Plan.Refuse> round(KubernetesApi api) throws InterruptedException {
        List<Plan.Refuse> failures = new ArrayList<>();
        try {
            Optional<SecretFile> missing = PodSecret.missingFile(config);
            if (missing.isPresent() && PodSecret.create(api, pod, missing.get().current())) {
                LOG.warn(
                        "the Secret {} was deleted; created it again with the cluster secret in use",
                        pod.generatedSecret());
            }
        } catch (IOException e) {
            failures.add(failure("cannot create the Secret " + pod.generatedSecret() + " again", e));
        }
        try {
            List<CertificateOrder> orders =
                    member.status().leaderId() == member.id() ? CertificateOrder.parse(api.certificates()) : List.of();
            // A former leader may have missed a revocation.
            if (!orders.isEmpty() && member.keyspace().barrier().join().isEmpty()) {
                for (CertificateOrder order : orders) {
                    fulfill(api, order).ifPresent(failures::add);
                }
            }
        } catch (IOException e) {
            failures.add(failure("cannot read which certificates applications need", e));
        }
        return failures;
    }

    private Optional<Plan.Refuse> fulfill(KubernetesApi api, CertificateOrder order) throws InterruptedException {
        try {
            Optional<KubernetesSecret> stored = api.secret(order.secret());
            long generation = member.cluster().revocations().generation(order.name());
            return switch (order.plan(
                    stored, secret.file().current(), generation, secret.clock().instant())) {
                case Plan.Keep _ -> {
                    list(order, stored.orElseThrow().values());
                    yield Optional.empty();
                }
                case Plan.Refuse refusal -> Optional.of(refusal);
                case Plan.Write(Map<String, String> values) -> {
                    if (!(stored.isPresent()
                            ? api.updateSecret(order.secret(), stored.get(), values)
                            : api.createSecret(order.secret(), "kubernetes.io/tls", values))) {
                        throw new IOException("it has changed meanwhile");
                    }
                    LOG.info("wrote a certificate for {} to the Secret {}", order.name(), order.secret());
                    list(order, values);
                    yield Optional.empty();
                }
            };
        } catch (IOException | CertificateException e) {
            return Optional.of(failure("cannot keep the certificate in the Secret " + order.secret() + " current", e));
        }
    }

    // Each round repeats this, which covers a failure, and a certificate from before the cluster kept a list.
    private void list(CertificateOrder order, Map<String, String> values) throws CertificateException {
        X509Certificate certificate = CertificateOrder.certificateIn(values);
        Instant issued = certificate.getNotBefore().toInstant().plus(DerivedCa.BACKDATING);
        var recorder = new CertificateRecorder(member);
        if (recorder.listed(order.name())
                .filter(listed -> !listed.issued().isBefore(issued))
                .isEmpty()) {
            recorder.record(certificate)
                    .ifPresent(obstacle -> LOG.debug("cannot list the certificate of {}: {}", order.name(), obstacle));
        }
    }

    private void report(List<Plan.Refuse> failures) {
        if (failures.isEmpty()) {
            status.succeeded();
        } else {
            status.failed(
                    failures.stream().map(Plan.Refuse::problem).collect(Collectors.joining("; ")),
                    failures.stream().map(Plan.Refuse::remedy).distinct().collect(Collectors.joining("; ")));
        }
    }

    private static Plan.Refuse failure(String attempt, Exception cause) {
        return new Plan.Refuse(
                attempt + ": " + Reason.of(cause), "check the Kubernetes API, and the chart's Role and values");
    }
}
