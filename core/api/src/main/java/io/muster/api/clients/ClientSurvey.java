package io.muster.api.clients;

import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretFile;
import io.muster.http.server.HttpServerSetup;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.ClientReports;
import io.muster.member.MemberStatus;
import io.muster.traffic.inventory.ClientInventory;
import io.muster.traffic.inventory.ClientJson;
import io.muster.traffic.inventory.ClusterClients;
import io.muster.traffic.inventory.MemberClients;
import io.muster.traffic.inventory.MemberClients.Reply;
import io.muster.traffic.inventory.SeenClient;
import io.muster.traffic.inventory.ShownCertificate;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports this member's clients, and collects those of the other members. Thread-safe.
public final class ClientSurvey {
    private static final String ALL = "";
    private static final String NAMES = "names\n";
    private static final int NAMES_MAX = 256;

    private final MemberStatus member;
    private final ClientTracker tracker;
    private final Optional<SecretFile> secret;
    private final Optional<ServerTls> tls;
    private final long started = System.nanoTime();

    // The last secret that was the only one. In a rotation by hand, nothing else tells which of two is the old one.
    private volatile String soleSecret = "";

    // Guarded by this. Concurrent callers share the survey that has not begun yet.
    private CompletableFuture<?> running = CompletableFuture.allOf();
    private @Nullable CompletableFuture<ClusterClients> next;

    public ClientSurvey(
            MemberStatus member,
            ClientTracker tracker,
            Optional<SecretFile> secret,
            List<HttpServerSetup.Listener> sockets) {
        this.member = member;
        this.tracker = tracker;
        this.secret = secret;
        this.tls = sockets.stream()
                .flatMap(socket -> Stream.ofNullable(socket.tls()))
                .findFirst();
        var _ = oldSecrets();
        member.clientReports().ifPresent(reports -> reports.respondWith(question -> ClientJson.write(own(question))));
    }

    /// The clients of all members, as they are after this call. Completes within a few seconds.
    public synchronized CompletableFuture<ClusterClients> cluster() {
        CompletableFuture<ClusterClients> shared = next;
        if (shared == null) {
            shared = running.handleAsync((_, _) -> survey(), Thread::startVirtualThread);
            next = shared;
            running = shared.thenRun(() -> {});
        }
        return shared.copy();
    }

    /// This member's clients with a certificate that the operator has to replace.
    List<SeenClient> maintained() {
        return list(shown -> shown != null && shown.kind() != ShownCertificate.Kind.AUTOMATIC);
    }

    /// The clients of the other members with one of these names in their certificate. It blocks.
    List<SeenClient> elsewhere(Set<String> names) {
        return askOthers(NAMES
                        + String.join("\n", names.stream().limit(NAMES_MAX).toList()))
                .stream()
                .flatMap(report -> report.clients().stream())
                .toList();
    }

    /// The secret that a rotation is about to drop, or both if this member cannot tell.
    List<String> oldSecrets() {
        List<String> trusted = trusted();
        if (trusted.size() < 2) {
            soleSecret = String.join("", trusted);
            return List.of();
        }
        var state = new RotationFile(secret.orElseThrow()).state();
        String old = state.underWay() ? state.from() : soleSecret;
        return trusted.contains(old) ? List.of(old) : trusted;
    }

    private ClusterClients survey() {
        synchronized (this) {
            next = null;
        }
        List<MemberClients> reports = new ArrayList<>(askOthers(ALL));
        reports.add(own(ALL));
        List<String> old = oldSecrets();
        return ClusterClients.merge(
                reports, member.cluster().clients().limits(), old.size() == 1 ? old.getFirst() : "", Instant.now());
    }

    private List<MemberClients> askOthers(String question) {
        List<CompletableFuture<MemberClients>> asked = member.members().stream()
                .filter(other -> other.id() != member.id())
                .map(other -> ask(other, question))
                .toList();
        return asked.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<MemberClients> ask(MemberInfo other, String question) {
        String name = other.name().isEmpty() ? other.hexId() : other.name();
        ClientReports reports = member.clientReports().orElse(null);
        if (reports == null || reports.isTooOld(other.id())) {
            return CompletableFuture.completedFuture(
                    MemberClients.missing(name, reports == null ? Reply.NO_RESPONSE : Reply.EARLIER_RELEASE));
        }
        return reports.ask(other.id(), question).thenApply(response -> response.flatMap(ClientSurvey::read)
                .orElseGet(() -> MemberClients.missing(name, Reply.NO_RESPONSE)));
    }

    private static Optional<MemberClients> read(String json) {
        try {
            return Optional.of(ClientJson.read(json, MemberClients.class));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private MemberClients own(String question) {
        tracker.sweep();
        Set<String> names = Set.copyOf(question.lines().skip(1).toList());
        List<SeenClient> clients =
                list(shown -> question.equals(ALL) || (shown != null && names.contains(shown.name())));
        long uptime = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
        boolean forgot =
                member.clientReports().filter(ClientReports::hasRestarted).isPresent()
                        && uptime < ClientInventory.RETENTION.toMillis();
        ClientInventory inventory = tracker.inventory();
        return new MemberClients(
                new MemberClients.Coverage(
                        member.name(),
                        Reply.REPORTED,
                        forgot ? uptime : -1,
                        inventory.isIncomplete(),
                        inventory.lacksCertificates()),
                clients);
    }

    private List<SeenClient> list(Predicate<@Nullable ShownCertificate> wanted) {
        List<String> trusted = trusted();
        var revocations = member.cluster().revocations();
        return tracker.inventory()
                .list(
                        wanted,
                        member.name(),
                        host(),
                        tls.map(ServerTls::trustedCas).orElse(List.of()),
                        shown -> !trusted.isEmpty()
                                && shown.kind() == ShownCertificate.Kind.ISSUED
                                && (!trusted.contains(shown.issuer())
                                        || shown.generation() < revocations.generation(shown.name())));
    }

    private List<String> trusted() {
        return secret.map(file -> file.current().fingerprints()).orElse(List.of());
    }

    private String host() {
        return member.members().stream()
                .filter(each -> each.id() == member.id())
                .flatMap(each -> each.peerUrls().stream())
                .findFirst()
                .map(url -> url.replaceFirst("^\\w+://", "").replaceFirst(":\\d+/?$", ""))
                .orElse("");
    }
}
