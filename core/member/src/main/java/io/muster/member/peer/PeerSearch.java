package io.muster.member.peer;

import io.muster.common.cluster.Feature;
import io.muster.member.peer.AddressReport.Evidence;
import io.muster.member.peer.AddressReport.Listing;
import io.muster.member.peer.AddressReport.Seen;
import io.muster.member.peer.AddressReport.Stage;
import io.muster.member.peer.AddressSurvey.Located;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds members at peer URLs that the log does not list yet, and lets them find this one.
///
/// In each round it exchanges an [AddressReport] with every URL that it knows: from the list of members, from
/// hints, and from other members. The [AddressSurvey] decides what counts. Rounds run only while an address is
/// in question, so a stable cluster sends nothing.
///
/// It knows no sockets and no clock. May be used from any thread.
public final class PeerSearch {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSearch.class);
    private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();
    // Links usually connect within this time.
    private static final long CONNECT_NANOS = Duration.ofSeconds(1).toNanos();
    // After that, a member asks whether the others have given its place to a copy.
    private static final long LEADERLESS_NANOS = Duration.ofSeconds(10).toNanos();
    // Longer than a round with its pause.
    private static final long ANNOUNCEMENT_NANOS = Duration.ofSeconds(15).toNanos();
    private static final int URLS_PER_SOURCE = 64;

    /// What the search needs of the links. No method blocks or takes a route's lock.
    interface Transport {
        /// Sends a report to a peer URL. Completes normally within a few seconds.
        CompletableFuture<AddressReply> exchange(String url, AddressReport own);

        boolean isConnected(long member);

        /// See [PeerRoute#counted].
        Optional<Seen> counted(long member);
    }

    private record Announcement(Seen seen, long nanos) {}

    private record Round(long begunNanos, Map<String, CompletableFuture<AddressReply>> requests) {}

    private final PeerSettings settings;
    private final ClusterView cluster;
    private final long process;
    private final Transport transport;
    private final Map<Long, List<String>> told = new ConcurrentHashMap<>();
    private volatile Map<Long, Located> admitted = Map.of();
    private volatile List<String> claimed = List.of();
    private volatile boolean besideCopy;

    // Guarded by this.
    private final OwnMove move;
    private final Map<String, List<String>> hints = new TreeMap<>();
    private final Map<String, Announcement> announcements = new TreeMap<>();
    private List<String> passedOn = List.of();
    private List<Seen> reached = List.of();
    private @Nullable Round round;
    private boolean started;
    private long now;
    private long nextLook;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long completeAt;
    private long ledAt;

    /// @param process see [Introduction#process]
    /// @param disk runs tasks that may wait for the disk
    PeerSearch(PeerSettings settings, long process, Transport transport, Executor disk) {
        this.settings = settings;
        this.cluster = settings.cluster();
        this.process = process;
        this.transport = transport;
        this.move = new OwnMove(settings, disk);
    }

    /// Replaces the hints of a source: peer URLs at which members may be. Malformed ones are dropped.
    public synchronized void hint(String source, List<String> peerUrls) {
        List<String> urls = usable(peerUrls.stream());
        if (!urls.equals(hints.put(source, urls))) {
            hurry();
        }
    }

    public synchronized AddressStatus status() {
        return move.status(others().anyMatch(id -> !transport.isConnected(id)));
    }

    /// The configured peer URLs, while the log may not list them; otherwise empty.
    public synchronized List<String> newUrls() {
        return move.stage() == Stage.SETTLED ? List.of() : move.urls();
    }

    /// Whether [#newUrls] may replace this member's URLs in the log.
    public synchronized boolean mayReplace(List<String> stored) {
        return move.mayReplace(stored);
    }

    /// Records that this member has committed and applied its [#newUrls].
    ///
    /// @param termStart the first known entry of the present term
    public synchronized void settle(long termStart) {
        move.settle(termStart);
        claimed = List.of();
    }

    /// Whether this member has no leader, and reaches an [AddressSurvey#olderCopy]. It must then count for no quorum,
    /// or returning originals would form a second cluster with it.
    public boolean isBesideCopy() {
        return besideCopy;
    }

    /// Whether a member counts at a URL that this one does not list.
    public boolean hasMoved(long member) {
        return admitted.containsKey(member);
    }

    /// Asks once at the hints, the callers' URLs and this member's former URLs, where no member is listed; see
    /// [AddressSurvey#secondQuorum].
    public synchronized CompletableFuture<Optional<String>> findSecondQuorum() {
        AddressReport own = report();
        Set<String> listed =
                own.members().stream().flatMap(each -> each.urls().stream()).collect(Collectors.toSet());
        Map<String, CompletableFuture<AddressReply>> requests = new TreeMap<>();
        usable(Stream.of(List.of(own.used()), hints.values(), told.values())
                        .flatMap(Collection::stream)
                        .flatMap(List::stream)
                        .filter(url -> !listed.contains(url)))
                .forEach(url -> requests.put(url, transport.exchange(url, own)));
        var found = new CompletableFuture<Optional<String>>();
        var _ = CompletableFuture.allOf(requests.entrySet().stream()
                        .map(each -> each.getValue()
                                .thenAccept(reply -> new AddressSurvey(own, Map.of(each.getKey(), reply))
                                        .secondQuorum()
                                        .ifPresent(url -> found.complete(Optional.of(url)))))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, _) -> found.complete(Optional.empty()));
        return found;
    }

    /// Call often.
    ///
    /// @param nanos the time of the member's scheduler
    public synchronized void tick(long nanos) {
        now = nanos;
        if (!started) {
            started = true;
            nextLook = completeAt = ledAt = nanos;
            // Requests may arrive before the first tick, when the time is unknown.
            announcements.replaceAll((_, each) -> new Announcement(each.seen, nanos));
        }
        Round running = round;
        if (running != null) {
            if (running.requests.values().stream().allMatch(CompletableFuture::isDone)) {
                round = null;
                finish(running);
            }
        } else if (now - nextLook >= 0) {
            look();
        }
    }

    /// Takes another process's report as a hint, and returns this member's.
    synchronized AddressReport respond(AddressReport theirs) {
        boolean moves = theirs.stage() == Stage.CHECKING || theirs.stage() == Stage.MOVING;
        // A member without data may know only addresses that the others have left.
        boolean hasMoved = cluster.appliedIndex() == 0
                && theirs.stage() == Stage.SETTLED
                && !cluster.peerUrls(theirs.member()).containsAll(theirs.urls());
        if ((moves || hasMoved) && theirs.clusterId() == settings.clusterId() && theirs.member() != settings.selfId()) {
            for (String url : usable(theirs.urls().stream())) {
                announce(new Seen(theirs.member(), theirs.process(), url, Evidence.ANNOUNCED));
            }
        }
        return report();
    }

    /// Records the URLs in a member's hello.
    void told(long member, List<String> urls) {
        if (!urls.isEmpty()) {
            told.put(member, urls);
        }
    }

    void forget(long member) {
        told.remove(member);
    }

    /// The process that counts as a member at an unlisted URL; 0 for none.
    long admittedProcess(long member) {
        Located found = admitted.get(member);
        return found == null ? 0 : found.report().process();
    }

    /// Whether the process at a URL is believed when it reports this member's removal. One at an unlisted URL
    /// may belong to a forced copy, unless it has committed that URL in this member's history.
    boolean mayReportRemoval(long member, String url) {
        List<String> listed = cluster.peerUrls(member);
        Located found = admitted.get(member);
        return listed.isEmpty()
                || listed.contains(url)
                || (found != null
                        && found.url().equals(url)
                        && found.report().stage() == Stage.SETTLED
                        && found.report().history() != 0
                        && found.report().history() == cluster.history());
    }

    /// This member's new URLs, once it has ruled out that it is a copy.
    List<String> claimedUrls() {
        return claimed;
    }

    /// The URLs for this member's hellos. Release 0.3.0 dials them unchecked.
    List<String> ownUrls() {
        return Stream.concat(claimed.stream(), cluster.peerUrls(settings.selfId()).stream())
                .distinct()
                .toList();
    }

    /// The URLs at which to dial a member, in order.
    ///
    /// @param oneWay whether it counts by its own call, and so has not moved
    List<String> urlsOf(long member, boolean oneWay) {
        List<String> listed = cluster.peerUrls(member);
        // Before that version, a hello is the only evidence that some members give.
        boolean heedsHello = listed.isEmpty() || (!oneWay && !Feature.SINGLE_CONNECTION.isIn(cluster.version()));
        boolean plain = listed.isEmpty()
                || listed.stream().anyMatch(url -> MovingUrls.isPlain(url) || MovingUrls.isPlaceholder(url));
        Stream<String> fromHello = told.getOrDefault(member, List.of()).stream()
                .filter(url -> heedsHello && (plain || !MovingUrls.isPlain(url)));
        return Stream.of(Stream.ofNullable(admitted.get(member)).map(Located::url), listed.stream(), fromHello)
                .flatMap(each -> each)
                .filter(url -> !MovingUrls.isPlaceholder(url))
                .distinct()
                .toList();
    }

    private void announce(Seen seen) {
        Announcement before = announcements.get(seen.url());
        if (before != null || announcements.size() < URLS_PER_SOURCE) {
            announcements.put(seen.url(), new Announcement(seen, now));
            if (before == null || !before.seen.equals(seen)) {
                hurry();
            }
        }
    }

    private void hurry() {
        pauseNanos = FIRST_PAUSE_NANOS;
        if (nextLook - now > FIRST_PAUSE_NANOS) {
            nextLook = now + FIRST_PAUSE_NANOS;
        }
    }

    private void look() {
        announcements.values().removeIf(each -> now - each.nanos > ANNOUNCEMENT_NANOS);
        if (cluster.leaderId() != 0) {
            ledAt = now;
        }
        if (!hasQuestion()) {
            move.forget();
            passedOn = List.of();
            reached = List.of();
            pauseNanos = FIRST_PAUSE_NANOS;
            nextLook = now + FIRST_PAUSE_NANOS;
            return;
        }
        AddressReport own = report();
        Map<String, CompletableFuture<AddressReply>> requests = new TreeMap<>();
        Stream.of(
                        own.allUrls().filter(MovingUrls::isUsable),
                        admitted.values().stream().map(Located::url),
                        usable(told.values().stream().flatMap(List::stream)).stream(),
                        hints.values().stream().flatMap(List::stream),
                        passedOn.stream())
                .flatMap(each -> each)
                .forEach(url -> requests.computeIfAbsent(url, _ -> transport.exchange(url, own)));
        round = new Round(now, requests);
    }

    private boolean hasQuestion() {
        List<Long> missing = others().filter(id -> !transport.isConnected(id)).toList();
        if (missing.isEmpty()) {
            completeAt = now;
        }
        Stage stage = move.stage();
        return besideCopy
                || stage == Stage.CHECKING
                || stage == Stage.MOVING
                || (stage == Stage.SETTLED
                        && (!announcements.isEmpty()
                                || !admitted.isEmpty()
                                || now - ledAt > LEADERLESS_NANOS
                                || (now - completeAt > CONNECT_NANOS && hasLeadTo(missing))));
    }

    private boolean hasLeadTo(List<Long> missing) {
        Set<String> listed = cluster.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .collect(Collectors.toSet());
        return missing.stream().anyMatch(id -> !cluster.peerUrls(id).containsAll(told.getOrDefault(id, List.of())))
                || !hints.values().stream().allMatch(listed::containsAll);
    }

    private void finish(Round ended) {
        Map<String, AddressReply> replies = new HashMap<>();
        ended.requests.forEach((url, request) -> replies.put(url, request.join()));
        AddressSurvey survey = new AddressSurvey(report(), replies);
        Optional<Located> copy = survey.olderCopy(cluster::fingerprintOf);
        besideCopy = copy.isPresent() && cluster.leaderId() == 0;
        move.judge(survey, now);
        claimed = move.stage() == Stage.MOVING ? move.urls() : List.of();
        if (copy.isEmpty()) {
            admit(survey);
        } else {
            admitted = Map.of();
        }
        announcements.values().removeIf(each -> ended.begunNanos - each.nanos >= 0 && survey.refutes(each.seen));
        passedOn = usable(survey.peers().stream().flatMap(AddressReport::allUrls));
        List<Seen> before = reached;
        reached = survey.reached().toList();
        boolean news = !reached.equals(before) || !ended.requests.keySet().containsAll(passedOn);
        pauseNanos = news ? FIRST_PAUSE_NANOS : Math.min(pauseNanos + FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS);
        nextLook = now + pauseNanos;
    }

    private void admit(AddressSurvey survey) {
        Predicate<Located> unlisted = each -> !cluster.isGone(each.report().member())
                && !cluster.peerUrls(each.report().member()).contains(each.url());
        Map<Long, Located> next = new HashMap<>(admitted);
        next.values().removeIf(unlisted.and(survey::keeps).negate());
        for (Located found : survey.found()) {
            long member = found.report().member();
            Located known = next.get(member);
            if (known != null && known.url().equals(found.url())) {
                next.put(member, found);
            } else if (known == null && unlisted.test(found) && survey.admits(found)) {
                LOG.info("found member {} at its new peer URL {}", Long.toHexString(member), found.url());
                next.put(member, found);
            }
        }
        admitted = Map.copyOf(next);
    }

    private AddressReport report() {
        List<Listing> members = cluster.members().stream()
                .map(member -> new Listing(member.id(), union(cluster.peerUrls(member.id()), member.peerUrls())))
                .toList();
        List<Seen> seen = Stream.of(
                        others().flatMap(id -> transport.counted(id).stream()),
                        reached.stream(),
                        announcements.values().stream().map(Announcement::seen))
                .flatMap(each -> each)
                .toList();
        return new AddressReport(
                settings.clusterId(),
                cluster.history(),
                settings.selfId(),
                process,
                cluster.appliedIndex(),
                move.stage(),
                move.urls(),
                settings.residence().addresses().used(),
                members,
                seen,
                settings.residence().arrival());
    }

    private Stream<Long> others() {
        return cluster.members().stream().map(member -> member.id()).filter(id -> id != settings.selfId());
    }

    private static List<String> union(Collection<String> first, Collection<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    private static List<String> usable(Stream<String> urls) {
        return urls.distinct()
                .filter(MovingUrls::isUsable)
                .limit(URLS_PER_SOURCE)
                .toList();
    }
}
