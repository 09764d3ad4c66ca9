package io.muster.member.peer;

import io.muster.member.peer.AddressReport.Stage;
import io.muster.member.peer.AddressStatus.Obstacle;
import io.muster.member.peer.AddressSurvey.Located;
import io.muster.member.peer.AddressSurvey.Rival;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This member's way to its configured peer URLs, from one [AddressSurvey] to the next. Its [PeerSearch]
/// guards it.
final class OwnMove {
    private static final Logger LOG = LoggerFactory.getLogger(OwnMove.class);
    private static final long LOG_NANOS = Duration.ofSeconds(5).toNanos();

    // The copies of a quorum's disks may lack writes that were acknowledged after they were taken.
    private static final String STAY_OUT =
            "stop this process, and keep its data directory, which may have writes that the"
                    + " cluster lacks; node-agent join sets it aside, and joins anew";

    private final PeerSettings settings;
    private final Residence residence;
    private final Executor disk;
    private final String id;
    private @Nullable AddressSurvey last;
    private List<String> listedAtLast = List.of();
    private boolean cleared;
    private boolean unrivalled;
    private @Nullable Long countedSince;
    private @Nullable Obstacle obstacle;
    private long obstacleSince;
    private @Nullable Obstacle logged;

    OwnMove(PeerSettings settings, Executor disk) {
        this.settings = settings;
        this.residence = settings.residence();
        this.disk = disk;
        this.id = Long.toHexString(settings.selfId());
        if (residence.followsFlags() && residence.addresses().phase() == AddressRecord.Phase.COPY) {
            LOG.error("{}; {}", copy().problem(), copy().remedy());
        }
    }

    Stage stage() {
        AddressRecord record = residence.addresses();
        if (!residence.followsFlags() || !record.isMoving(settings.cluster().appliedIndex())) {
            return Stage.SETTLED;
        }
        if (record.phase() == AddressRecord.Phase.COPY) {
            return Stage.COPY;
        }
        return cleared ? Stage.MOVING : Stage.CHECKING;
    }

    /// See [AddressReport#urls].
    List<String> urls() {
        return stage() == Stage.SETTLED ? listed() : configured();
    }

    AddressStatus status(boolean lacksPeers) {
        Stage stage = stage();
        boolean moved = stage != Stage.SETTLED;
        Optional<Obstacle> found = stage == Stage.COPY ? Optional.of(copy()) : Optional.ofNullable(obstacle);
        boolean genuine = moved ? stage != Stage.COPY && unrivalled : found.isEmpty();
        return new AddressStatus(
                genuine ? urls() : List.of(),
                moved,
                lacksPeers,
                stage == Stage.COPY || (last != null && last.isDisplaced()),
                found.filter(_ -> stage == Stage.COPY || !isRelisted()));
    }

    // The operator has followed the advice, and the next survey is still to come.
    private boolean isRelisted() {
        return last != null
                && last.rival().orElse(null) instanceof Rival.Listed
                && !listed().equals(listedAtLast)
                && listed().equals(configured());
    }

    /// Whether the configured URLs may replace these in the log.
    boolean mayReplace(List<String> stored) {
        AddressSurvey survey = last;
        // Another listing is the operator's.
        boolean own = stored.stream()
                .anyMatch(url -> MovingUrls.isPlaceholder(url)
                        || residence.addresses().used().contains(url));
        return survey != null && own && stage() == Stage.MOVING && confirmsOwnUrl(survey) && !keepsListing(survey);
    }

    void settle(long termStart) {
        residence.setArrival(Arrival.in(settings.cluster(), termStart));
        save(residence.addresses().settledAt(settings.cluster().appliedIndex()));
        forget();
    }

    /// Call when the search has nothing to look for.
    void forget() {
        last = null;
        cleared = false;
        unrivalled = false;
        countedSince = null;
        obstacle = null;
    }

    void judge(AddressSurvey survey, long now) {
        last = survey;
        listedAtLast = listed();
        Stage stage = stage();
        Rival rival = survey.rival().orElse(null);
        boolean certain = isCertain(rival, now);
        Optional<List<String>> vacated = survey.vacatedListing().filter(_ -> residence.followsFlags());
        Optional<Located> copy = survey.olderCopy(settings.cluster()::fingerprintOf)
                .filter(_ -> settings.cluster().leaderId() == 0);
        if (copy.isPresent() && rival == null && stage != Stage.COPY) {
            stop(besideCopy(copy.get()), now);
        } else if (stage == Stage.SETTLED && vacated.isPresent()) {
            save(residence.addresses().movingFrom(vacated.get()));
        } else if (stage == Stage.SETTLED) {
            report(rival != null && (certain || rival instanceof Rival.Listed) ? describe(rival) : null, now);
        } else if (stage != Stage.COPY && rival != null && certain) {
            LOG.error(
                    "{}, so this data directory is an outdated copy; {}",
                    describe(rival).problem(),
                    copy().remedy());
            save(residence.addresses().asCopy());
        } else if (stage != Stage.COPY) {
            advance(survey, rival, now);
        }
    }

    // A process that has ended counts only until its connections time out.
    private boolean isCertain(@Nullable Rival rival, long now) {
        if (!(rival instanceof Rival.Counted)) {
            countedSince = null;
            return rival instanceof Rival.Running;
        }
        long since = countedSince == null ? now : countedSince;
        countedSince = since;
        return now - since > settings.patience().multipliedBy(4).toNanos();
    }

    private void advance(AddressSurvey survey, @Nullable Rival rival, long now) {
        if (keepsListing(survey)) {
            save(residence.addresses().settledAt(0));
            forget();
            return;
        }
        // A newcomer must not unseat a process that may already have voted.
        if (rival != null && (!cleared || rival instanceof Rival.Listed)) {
            stop(describe(rival), now);
        } else if (survey.dropsTls()) {
            stop(
                    new Obstacle(
                            true,
                            "the member does not move from " + text(listed()) + " to " + text(configured())
                                    + ", which has no TLS",
                            "use https in --initial-advertise-peer-urls, or run " + update()),
                    now);
        } else {
            unrivalled = true;
            boolean met = !survey.peers().isEmpty() || isAlone();
            if (met && !cleared) {
                LOG.info("no other process runs as this member; moving from {} to {}", listed(), configured());
                cleared = true;
            }
            report(!met ? alone(survey) : confirmsOwnUrl(survey) ? null : unreached(), now);
        }
    }

    private boolean confirmsOwnUrl(AddressSurvey survey) {
        return isAlone() || survey.confirmsOwnUrl();
    }

    // An added member that has never started can confirm nothing, and the leader works without it.
    private boolean isAlone() {
        ClusterView cluster = settings.cluster();
        return cluster.members().size() == 1
                || (cluster.leaderId() == settings.selfId()
                        && cluster.members().stream()
                                .allMatch(each -> each.id() == settings.selfId()
                                        || each.name().isEmpty()));
    }

    // A listed URL that works stays if an operator has set it, or may have before the record was begun.
    private boolean keepsListing(AddressSurvey survey) {
        AddressRecord record = residence.addresses();
        return (record.phase() == AddressRecord.Phase.DIFFERENT || Collections.disjoint(listed(), record.used()))
                && !Set.copyOf(listed()).equals(Set.copyOf(configured()))
                && survey.isReachedAt(listed());
    }

    private void stop(Obstacle found, long now) {
        cleared = false;
        unrivalled = false;
        report(found, now);
    }

    // Every move meets obstacles for a round or two.
    private void report(@Nullable Obstacle found, long now) {
        if (found != null && !found.equals(obstacle)) {
            obstacleSince = now;
        } else if (found != null && now - obstacleSince > LOG_NANOS && !found.equals(logged)) {
            logged = found;
            LOG.warn("{}; {}", found.problem(), found.remedy());
        }
        obstacle = found;
    }

    private Obstacle describe(Rival rival) {
        String stopOne = "stop one of the two, and keep its data directory, which may have writes that the other lacks";
        return switch (rival) {
            case Rival.Running(String url) ->
                new Obstacle(true, "another process runs as this member at " + url, stopOne);
            case Rival.Counted(long witness) ->
                new Obstacle(
                        stage() == Stage.SETTLED,
                        "member " + Long.toHexString(witness)
                                + " is connected to another process with this member's ID",
                        stopOne);
            case Rival.Listed(List<String> urls) ->
                new Obstacle(
                        true,
                        "the cluster lists this member at " + text(urls) + ", where its data directory has never run",
                        "if a copy has taken over there, " + STAY_OUT + ". Otherwise set"
                                + " --initial-advertise-peer-urls to that URL, or run " + update());
            case Rival.Waiting(String url) ->
                new Obstacle(false, "another process with this member's ID is at " + url, "stop one of them");
            case Rival.Possible(String url, String reason) ->
                new Obstacle(
                        false,
                        "the member does not move to " + text(configured()) + ", because it may still run at " + url
                                + ": " + reason,
                        "if it does, stop one of the two. Otherwise run " + update());
        };
    }

    private Obstacle copy() {
        return new Obstacle(
                true,
                "this data directory is an outdated copy: its member has run elsewhere, and is listed at "
                        + text(listed()),
                STAY_OUT);
    }

    private static Obstacle besideCopy(Located other) {
        return new Obstacle(
                true,
                "this member stays out: member "
                        + Long.toHexString(other.report().member()) + " at " + other.url()
                        + " runs from an older copy of its disk, and its cluster lacks entries that this member has committed",
                "keep this data directory, and do not run etcdctl readdress; etcdctl backup --data-dir saves its writes. To serve them, stop the copies and start"
                        + " the originals. To join the copies, run node-agent join");
    }

    private Obstacle alone(AddressSurvey survey) {
        return new Obstacle(
                false,
                "the member has moved to " + text(configured()) + ", and finds no other member"
                        + (survey.doubts().isEmpty() ? "" : " (" + String.join("; ", survey.doubts()) + ")"),
                "start them. If they have moved too, name their peer URLs in --initial-cluster, in place of a token,"
                        + " or run etcdctl readdress");
    }

    private Obstacle unreached() {
        return new Obstacle(
                false,
                "no other member reaches this one at its new peer URL " + text(configured())
                        + ", so it stays listed at " + text(listed()),
                "check --initial-advertise-peer-urls, --listen-peer-urls, the firewall and the names in its peer"
                        + " certificate, or run " + update());
    }

    private String update() {
        return "ETCDCTL_API=2 etcdctl member update " + id + " " + text(urls())
                + " (without a quorum: etcdctl readdress)";
    }

    private void save(AddressRecord next) {
        residence.setAddresses(next);
        disk.execute(residence::save);
    }

    private List<String> configured() {
        return residence.addresses().configured();
    }

    private List<String> listed() {
        return settings.cluster().peerUrls(settings.selfId());
    }

    private static String text(List<String> urls) {
        return String.join(",", urls);
    }
}
