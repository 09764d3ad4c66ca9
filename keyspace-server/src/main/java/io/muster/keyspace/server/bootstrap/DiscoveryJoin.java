package io.muster.keyspace.server.bootstrap;

import io.muster.http.client.WebClient;
import io.muster.keyspace.Node;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.JoinResult.Joined;
import io.muster.keyspace.server.bootstrap.JoinResult.Refused;
import io.muster.member.cluster.InitialCluster;
import io.muster.storage.RegistrationFile;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A new member's way into a cluster through a discovery URL. It registers, and waits until as many members
/// have registered as the token requires. The first of them are the cluster's founders.
///
/// Source: `discovery_protocol.md` of etcd 2.3. When the service is down or answers 5xx, requests are
/// repeated forever, see [Backoff]. This differs from etcd where etcd gives up without need. An event other
/// than a new registration, or a cleared history, leads to a new listing. After a registration without a
/// response, the member looks for it and tries again. A silent service is only given up if it has never
/// responded.
///
/// One object serves one call, on the calling thread. An interrupt ends it.
public final class DiscoveryJoin {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final String STATUS_CHECK = "cluster status check";
    private static final String REGISTRATION = "registration";
    private static final String WAITING = "waiting for other nodes";

    private final DiscoveryClient client;
    private final Consumer<String> notice;
    private final Backoff backoff;
    private final DiscoveryUrl url;
    private final MemberInfo self;
    private final DiscoveryErrors refusals;
    private final PeerNotices peers;
    // Whether the service has ever responded, even with an error.
    private boolean encountered;

    private DiscoveryJoin(
            DiscoveryClient client, Sleeper sleeper, Consumer<String> notice, DiscoveryUrl url, MemberInfo self) {
        this.client = client;
        this.notice = notice;
        this.backoff = new Backoff(sleeper, notice);
        this.url = url;
        this.self = self;
        this.refusals = new DiscoveryErrors(url.spelling());
        this.peers = new PeerNotices(notice, self.hexId());
    }

    /// Joins a cluster.
    ///
    /// @param http see `BootstrapHttp`
    /// @param notice gets each step as one line for the user
    /// @param url the discovery URL exactly as the user gave it; members with a different text of the URL do
    ///     not find each other
    /// @param name the new member's name
    /// @param peerUrls the addresses that other members use for this one
    /// @param own has the ID of a registration to resume, or gets the new ID before it is sent
    /// @throws IllegalArgumentException when name or peer URLs cannot be registered
    public static JoinResult join(
            WebClient http,
            Sleeper sleeper,
            Consumer<String> notice,
            String url,
            String name,
            List<String> peerUrls,
            RegistrationFile own,
            RegistrationCheck check)
            throws InterruptedException {
        return run(http, sleeper, notice, url, name, peerUrls, join -> join.join(own, check));
    }

    /// Waits until the founders are known without registering, as a proxy does. The parameters are those of
    /// [#join]. The members in [Joined] do not include this one.
    public static JoinResult lookOn(
            WebClient http, Sleeper sleeper, Consumer<String> notice, String url, String name, List<String> peerUrls)
            throws InterruptedException {
        return run(http, sleeper, notice, url, name, peerUrls, DiscoveryJoin::lookOn);
    }

    /// The founders, without registering or waiting for them. Empty if some are missing, or if [#join] would report an
    /// error.
    public static Optional<InitialCluster> peek(
            WebClient http, Sleeper sleeper, Consumer<String> notice, String url, MemberInfo self)
            throws InterruptedException {
        try {
            var join = new DiscoveryJoin(
                    new DiscoveryClient(http, PATIENCE), sleeper, notice, DiscoveryUrl.parse(url), self);
            // Giving up on a silent service would pass for a first bootstrap.
            join.encountered = true;
            RegisteredPeers roster = join.list();
            return roster.isComplete() ? Optional.of(join.cluster(roster)) : Optional.empty();
        } catch (Stop | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private interface Way {
        Joined take(DiscoveryJoin join) throws InterruptedException, Stop;
    }

    private static JoinResult run(
            WebClient http,
            Sleeper sleeper,
            Consumer<String> notice,
            String url,
            String name,
            List<String> peerUrls,
            Way way)
            throws InterruptedException {
        MemberInfo self = InitialCluster.member(name, peerUrls, url);
        DiscoveryUrl place;
        try {
            place = DiscoveryUrl.parse(url);
        } catch (IllegalArgumentException e) {
            return new DiscoveryErrors(url).badEndpoint(Objects.requireNonNullElse(e.getMessage(), "it is malformed"));
        }
        try {
            return way.take(new DiscoveryJoin(new DiscoveryClient(http, PATIENCE), sleeper, notice, place, self));
        } catch (Stop stop) {
            return stop.refused;
        }
    }

    private Joined join(RegistrationFile own, RegistrationCheck check) throws InterruptedException, Stop {
        RegisteredPeers before = list();
        Optional<String> earlier = before.first(own.ids());
        if (earlier.isPresent()) {
            peers.resume(earlier.get());
        } else if (before.isComplete() && !before.hasFounder(self.hexId())) {
            throw new Stop(refusals.clusterFull());
        } else if (before.has(self.hexId())) {
            throw new Stop(refusals.duplicateId(self));
        } else {
            Optional<Refused> refusal = check.refusal(before.size());
            if (refusal.isPresent()) {
                throw new Stop(refusal.get());
            }
            appear(register(own));
        }
        while (true) {
            RegisteredPeers roster = list();
            if (!roster.hasFounder(earlier.orElse(self.hexId()))) {
                throw new Stop(roster.isComplete() ? refusals.clusterFull() : refusals.withdrawn(self));
            }
            Optional<RegisteredPeers> complete = follow(roster);
            if (complete.isPresent()) {
                return new Joined(cluster(complete.get()));
            }
        }
    }

    private Joined lookOn() throws InterruptedException, Stop {
        while (true) {
            Optional<RegisteredPeers> complete = follow(list());
            if (complete.isPresent()) {
                return new Joined(cluster(complete.get()));
            }
        }
    }

    private RegisteredPeers list() throws InterruptedException, Stop {
        DiscoveryAnswer.Done size = found(get(STATUS_CHECK, url.size()));
        DiscoveryAnswer.Done listing = found(get(STATUS_CHECK, url.listing()));
        return RegisteredPeers.of(
                listing.event().node(), positive(size.event().node().value()), listing.index());
    }

    /// Registers this member. Returns the createdIndex of the registration.
    private long register(RegistrationFile own) throws InterruptedException, Stop {
        // The request of an earlier start may still arrive.
        boolean answerLost = own.ids().contains(self.hexId());
        own.add(self.hexId());
        while (true) {
            switch (client.put(url.creation(self.hexId()), InitialCluster.format(self))) {
                case DiscoveryAnswer.Done done -> {
                    return done.event().node().createdIndex();
                }
                case DiscoveryAnswer.Denied denied -> {
                    boolean exists = denied.is(DiscoveryAnswer.Denied.KEY_EXISTS);
                    if (!answerLost) {
                        own.remove(self.hexId());
                    }
                    if (!exists || !answerLost) {
                        throw new Stop(exists ? refusals.duplicateId(self) : refusals.rejected(denied));
                    }
                }
                case DiscoveryAnswer.Foreign foreign -> throw new Stop(refusals.badEndpoint(foreign.what()));
                case DiscoveryAnswer.Missing missing -> {
                    answerLost = true;
                    backoff.pause(REGISTRATION, url.service(), missing.reason());
                }
            }
            OptionalLong createdIndex = lookUp(own);
            if (createdIndex.isPresent()) {
                return createdIndex.getAsLong();
            }
        }
    }

    /// Looks for a registration that was made although its response was lost.
    private OptionalLong lookUp(RegistrationFile own) throws InterruptedException, Stop {
        return switch (get(REGISTRATION, url.registration(self.hexId()))) {
            case DiscoveryAnswer.Done done
            when isOwn(done.event().node()) ->
                OptionalLong.of(done.event().node().createdIndex());
            case DiscoveryAnswer.Done _ -> {
                own.remove(self.hexId());
                throw new Stop(refusals.duplicateId(self));
            }
            case DiscoveryAnswer.Denied denied
            when denied.is(DiscoveryAnswer.Denied.KEY_NOT_FOUND) -> OptionalLong.empty();
            case DiscoveryAnswer.Denied denied -> throw new Stop(refusals.rejected(denied));
        };
    }

    private boolean isOwn(Node registration) {
        return InitialCluster.format(self).equals(registration.value());
    }

    /// Waits until the service itself shows the registration. In a service of several members, a member that
    /// lags behind may answer the listing.
    private void appear(long createdIndex) throws InterruptedException, Stop {
        URI arrival = url.arrival(self.hexId(), createdIndex);
        while (client.await(arrival) instanceof DiscoveryAnswer.Missing missing) {
            backoff.pause(WAITING, url.service(), missing.reason());
        }
    }

    /// Adds new registrations until the roster is complete. Empty when a new listing is necessary.
    private Optional<RegisteredPeers> follow(RegisteredPeers listed) throws InterruptedException, Stop {
        RegisteredPeers roster = listed;
        peers.announce(roster);
        while (!roster.isComplete()) {
            peers.waiting(roster);
            switch (client.await(url.nextArrival(roster.index() + 1))) {
                case DiscoveryAnswer.Done done -> {
                    if (!roster.canTake(done.event())) {
                        return Optional.empty();
                    }
                    roster = roster.with(done.event().node());
                    peers.announce(roster);
                }
                case DiscoveryAnswer.Denied denied
                when denied.is(DiscoveryAnswer.Denied.EVENT_INDEX_CLEARED) -> {
                    return Optional.empty();
                }
                case DiscoveryAnswer.Denied denied -> throw new Stop(refusals.rejected(denied));
                case DiscoveryAnswer.Foreign foreign -> throw new Stop(refusals.badEndpoint(foreign.what()));
                case DiscoveryAnswer.Missing missing -> {
                    backoff.pause(WAITING, url.service(), missing.reason());
                    return Optional.empty();
                }
            }
        }
        peers.complete(roster);
        return Optional.of(roster);
    }

    private InitialCluster cluster(RegisteredPeers complete) throws Stop {
        InitialCluster cluster;
        try {
            cluster = InitialCluster.parse(complete.text(), url.spelling());
        } catch (IllegalArgumentException e) {
            throw new Stop(refusals.badRegistration(Objects.requireNonNullElse(e.getMessage(), complete.text())));
        }
        if (cluster.members().size() != complete.size()) {
            throw new Stop(refusals.duplicateName(complete.text()));
        }
        Set<String> computed = cluster.members().stream().map(MemberInfo::hexId).collect(Collectors.toSet());
        for (Node founder : complete.founders()) {
            if (!computed.contains(founder.key().name())) {
                notice.accept("discovery: " + founder.value() + " registered as "
                        + founder.key().name() + ", which does not follow from " + url
                        + "; every node must spell the discovery URL alike");
            }
        }
        return cluster;
    }

    private DiscoveryAnswer.Spoken get(String step, URI uri) throws InterruptedException, Stop {
        while (true) {
            switch (client.get(uri)) {
                case DiscoveryAnswer.Spoken spoken -> {
                    encountered = true;
                    return spoken;
                }
                case DiscoveryAnswer.Foreign foreign -> throw new Stop(refusals.badEndpoint(foreign.what()));
                case DiscoveryAnswer.Broken broken -> {
                    encountered = true;
                    backoff.pause(step, url.service(), broken.reason());
                }
                case DiscoveryAnswer.TimedOut timedOut -> {
                    // A service that has responded before is busy or restarting.
                    if (!encountered) {
                        throw new Stop(refusals.noAnswer(timedOut.reason()));
                    }
                    backoff.pause(step, url.service(), timedOut.reason());
                }
            }
        }
    }

    private DiscoveryAnswer.Done found(DiscoveryAnswer.Spoken spoken) throws Stop {
        return switch (spoken) {
            case DiscoveryAnswer.Done done -> done;
            case DiscoveryAnswer.Denied denied
            when denied.is(DiscoveryAnswer.Denied.KEY_NOT_FOUND) -> throw new Stop(refusals.unknownToken(denied));
            case DiscoveryAnswer.Denied denied -> throw new Stop(refusals.rejected(denied));
        };
    }

    private int positive(@Nullable String size) throws Stop {
        if (size != null && size.matches("0*[1-9][0-9]{0,8}")) {
            return Integer.parseInt(size);
        }
        throw new Stop(refusals.badSize(String.valueOf(size)));
    }

    /// The end of a run, thrown from any step; never leaves this class.
    private static final class Stop extends Exception {
        private final transient Refused refused;

        Stop(Refused refused) {
            super(refused.problem(), null, false, false);
            this.refused = refused;
        }
    }
}
