package io.muster.api.clients;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.tls.CertificateExpiry;
import io.muster.member.MemberStatus;
import io.muster.traffic.inventory.CertificateFindings;
import io.muster.traffic.inventory.ClientInventory;
import io.muster.traffic.inventory.SeenClient;
import io.muster.traffic.inventory.ShownCertificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Server;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the inventory current, and reports its certificates to `doctor`, the metrics and the log.
public final class ClientMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMonitor.class);
    private static final int LOGGED_MAX = 20;
    private static final int ROUNDS_PER_QUESTION = 3;

    private final ClientTracker tracker;
    private final ClientSurvey survey;

    // Two threads, because a member that does not respond must not distort the rates.
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(
            2, Thread.ofVirtual().name("client inventory").factory());

    private volatile CertificateFindings findings =
            CertificateFindings.of(List.of(), List.of(), List.of(), Instant.EPOCH);

    // For one round at a time.
    private Set<ShownCertificate> logged = Set.of();
    private Set<String> asked = Set.of();
    private List<SeenClient> others = List.of();
    private int rounds;

    public ClientMonitor(MemberStatus member, ClientTracker tracker, ClientSurvey survey, MeterRegistry meters) {
        this.tracker = tracker;
        this.survey = survey;
        member.conditions().include(() -> findings.problems(Long.toHexString(member.id()), Instant.now()));
        ClientInventory inventory = tracker.inventory();
        gauge(meters, "muster_clients", "The clients in this member's inventory.", inventory::size);
        FunctionCounter.builder("muster_clients_dropped", inventory, ClientInventory::dropped)
                .description("The clients that the inventory has dropped for lack of room.")
                .register(meters);
        gauge(
                meters,
                "muster_client_certificates_expiring",
                "The client certificates in use that are due for renewal, or have expired.",
                () -> findings.expiring().size());
        gauge(
                meters,
                "muster_client_certificate_expiration_timestamp_seconds",
                "When the first client certificate in use expires, in seconds since 1970.",
                () -> findings.inUse().stream()
                        .mapToDouble(ShownCertificate::expiresAt)
                        .findFirst()
                        .orElse(Double.POSITIVE_INFINITY));
    }

    public void start(Server port) {
        tracker.attachTo(port);
        repeat(tracker::tick);
        repeat(this::round);
    }

    /// The trusted CAs on which the client certificates in use depend.
    public List<CertificateExpiry> trustedCas() {
        return findings.trustedCas();
    }

    @Override
    public void close() {
        timer.shutdown();
    }

    private void round() {
        tracker.sweep();
        CertificateFindings local = examine(List.of());
        if (++rounds % ROUNDS_PER_QUESTION == 0 || !local.doubtful().equals(asked)) {
            asked = local.doubtful();
            others = asked.isEmpty() ? List.of() : survey.elsewhere(asked);
        }
        CertificateFindings found = others.isEmpty() ? local : examine(others);
        findings = found;
        found.expiring().stream()
                .filter(shown -> !logged.contains(shown))
                .limit(LOGGED_MAX)
                .forEach(shown -> LOG.warn(
                        "the client certificate of {}; renew it, and see etcdctl clients for its address",
                        CertificateFindings.describe(shown, Instant.now())));
        logged = Set.copyOf(found.expiring());
    }

    private CertificateFindings examine(List<SeenClient> elsewhere) {
        return CertificateFindings.of(survey.maintained(), elsewhere, survey.oldSecrets(), Instant.now());
    }

    // An exception would end the schedule.
    private void repeat(Runnable task) {
        var _ = timer.scheduleWithFixedDelay(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) {
                        LOG.error("cannot update the inventory of clients", e);
                    }
                },
                1,
                1,
                TimeUnit.SECONDS);
    }

    private static void gauge(MeterRegistry meters, String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(meters);
    }
}
