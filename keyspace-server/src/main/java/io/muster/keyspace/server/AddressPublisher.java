package io.muster.keyspace.server;

import io.muster.common.cluster.Feature;
import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.Failure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.DiscoveryJoin;
import io.muster.keyspace.server.bootstrap.PublicationSlot;
import io.muster.keyspace.server.bootstrap.PublicationSlot.Failed;
import io.muster.keyspace.server.bootstrap.PublicationSlot.Kind;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.Member;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.TokenCredential;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the members' addresses at the discovery token current, on a thread of its own.
///
/// The leader publishes each change at once. The other members check later, because the leader may have no token in
/// its flags. A publication reads the token, then commits an entry, and then replaces exactly what it has read. So it
/// is newer than what it replaces, also after a restore, which Raft's term and index would not show.
final class AddressPublisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryJoin.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration FOLLOWER_DELAY = Duration.ofSeconds(5);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration UNAVAILABLE_RETRY_MAX = Duration.ofSeconds(30);
    private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);
    // The service may have been reset, or restored from a copy.
    private static final Duration RECHECK = Duration.ofMinutes(5);

    private static final String REMEDY =
            "if one cluster is a restored copy of the other, stop the copy, and start it only without the token. Otherwise"
                    + " correct the discovery flags or, if the token is this cluster's, have the service's administrator reset its key "
                    + PublishedCluster.NAME;

    private final ServerConfig config;
    private final Member member;
    private final ClientTls toPeers;
    private final Thread thread;

    // Closing an HTTP client may swallow the interrupt.
    private volatile boolean closed;
    private volatile @Nullable Problem forbidden;

    // Only the thread uses these.
    private Duration retry = FIRST_RETRY;
    private @Nullable Kind reported;

    private record State(boolean leads, List<MemberInfo> members) {}

    private AddressPublisher(ServerConfig config, Member member, ClientTls toPeers) {
        this.config = config;
        this.member = member;
        this.toPeers = toPeers;
        this.thread = Thread.ofPlatform().name("discovery-publisher").daemon().unstarted(this::run);
    }

    /// Present if the flags name a token.
    static Optional<AddressPublisher> of(ServerConfig config, Member member, ClientTls toPeers) {
        if (!ClusterLookup.hasToken(config)) {
            return Optional.empty();
        }
        return Optional.of(new AddressPublisher(config, member, toPeers));
    }

    void start() {
        thread.start();
    }

    /// Present from a forbidden publication until the token has this cluster's addresses.
    Optional<Problem> warning() {
        return Optional.ofNullable(forbidden);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run() {
        State known = new State(false, List.of());
        long due = 0;
        try {
            while (!closed) {
                Thread.sleep(TICK);
                long leader = member.status().leaderId();
                if (leader == 0 || !Feature.MEMBER_PLAN.isIn(member.cluster().version())) {
                    continue;
                }
                State now = new State(leader == member.id(), member.members());
                if (!now.equals(known)) {
                    known = now;
                    retry = FIRST_RETRY;
                    due = System.nanoTime() + (now.leads() ? 0 : FOLLOWER_DELAY.toNanos());
                }
                if (System.nanoTime() - due >= 0) {
                    Duration pause = attempt();
                    due = System.nanoTime() + pause.toNanos();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("stopped publishing the members' addresses");
        }
    }

    /// Returns the pause before the next attempt.
    private Duration attempt() throws InterruptedException {
        try (PublicationSlot slot = ClusterLookup.slot(config)) {
            publish(slot);
            reported = null;
            forbidden = null;
            retry = FIRST_RETRY;
            return RECHECK;
        } catch (Failed e) {
            return failed(e);
        } catch (RuntimeException e) {
            return failed(new Failed(Kind.UNAVAILABLE, e.toString()));
        }
    }

    private Duration failed(Failed failure) {
        if (failure.kind() == Kind.FORBIDDEN) {
            forbidden = new Problem(
                    false,
                    "discovery-token",
                    "",
                    "this cluster cannot publish at its discovery token, so new machines may not find it: "
                            + failure.getMessage(),
                    REMEDY);
        }
        if (failure.kind() != reported && !closed) {
            reported = failure.kind();
            String line = "discovery: cannot publish the members' addresses at the token: " + failure.getMessage();
            switch (failure.kind()) {
                case OVERTAKEN -> LOG.debug(line);
                case UNAVAILABLE -> LOG.info("{}; retrying in the background", line);
                case UNSUPPORTED -> LOG.info("{}; new machines will find only the initial members there", line);
                case FORBIDDEN -> LOG.warn("{}; {}", line, REMEDY);
            }
        }
        Duration longest = failure.kind() == Kind.UNAVAILABLE ? UNAVAILABLE_RETRY_MAX : RECHECK;
        Duration pause = retry.compareTo(longest) < 0 ? retry : longest;
        retry = pause.multipliedBy(2);
        return pause;
    }

    private void publish(PublicationSlot slot) throws Failed, InterruptedException {
        PublicationSlot.Content before = slot.read();
        Optional<PublishedCluster> published = before.cluster();
        long sequence = published.map(PublishedCluster::sequence).orElse(0L);
        if (published.equals(Optional.of(current(sequence)))) {
            return;
        }
        boolean own = published
                .filter(found -> found.key().equals(credential().key()))
                .isPresent();
        if (!own && !before.text().equals(PublishedCluster.RESET)) {
            requireOwnToken();
        }
        if (published.isPresent() && published.get().clusterId() != member.clusterId()) {
            requireStopped(published.get());
        }
        commitCredential();
        PublishedCluster next = current(sequence + 1);
        slot.replace(before, credential().sign(next));
        LOG.info("discovery: published the members' addresses {} at the token", next.peerUrls());
    }

    private PublishedCluster current(long sequence) {
        return new PublishedCluster(member.clusterId(), sequence, credential().key(), member.members());
    }

    private TokenCredential credential() {
        return new TokenCredential(member.cluster().tokenCredential());
    }

    // An etcd would accept the addresses of any cluster.
    private void requireOwnToken() throws Failed, InterruptedException {
        Optional<InitialCluster> initial;
        try {
            initial = ClusterLookup.initial(config, LOG::debug);
        } catch (StartFailure e) {
            throw new Failed(Kind.UNSUPPORTED, String.valueOf(e.getMessage()));
        }
        if (initial.isEmpty()) {
            throw new Failed(Kind.UNSUPPORTED, "it is unknown to the service, or not full");
        }
        if (!current(0).descendsFrom(initial.get())) {
            throw new Failed(
                    Kind.FORBIDDEN,
                    "it has bootstrapped cluster "
                            + Long.toHexString(initial.get().clusterId()) + ", not this one");
        }
    }

    // A cluster that was restored from a backup has the credential, even while the original still runs.
    private void requireStopped(PublishedCluster other) throws Failed, InterruptedException {
        try (WebClient http = BootstrapHttp.toPeers(toPeers)) {
            if (PeerProbe.responding(PeerProbe.all(http, other.members())).stream()
                    .map(PeerProbe.Responding::cluster)
                    .anyMatch(found -> found.clusterId() == other.clusterId() && found.leaderId() != 0)) {
                throw new Failed(
                        Kind.FORBIDDEN, "it leads to cluster " + Long.toHexString(other.clusterId()) + ", which runs");
            }
        }
    }

    // The first credential stays. The entry also proves that this member's list of members is current.
    private void commitCredential() throws Failed, InterruptedException {
        TokenCredential known = credential();
        String proposed = (known.text().isEmpty() ? TokenCredential.generate(new SecureRandom()) : known).text();
        try {
            var outcome = member.proposeTokenCredential(proposed).get(COMMIT_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            if (outcome instanceof Failure failure) {
                throw new Failed(Kind.UNAVAILABLE, "the cluster accepts no writes: " + failure.cause());
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new Failed(Kind.UNAVAILABLE, "the cluster accepts no writes: " + e);
        }
    }
}
