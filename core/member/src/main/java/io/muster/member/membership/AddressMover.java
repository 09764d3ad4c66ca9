package io.muster.member.membership;

import static io.muster.member.peer.MovingUrls.placeholder;

import io.muster.common.os.Reason;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.Store;
import io.muster.member.peer.AddressStatus;
import io.muster.member.peer.PeerSearch;
import io.muster.member.replica.MemberLinks;
import io.muster.storage.PendingAddresses;
import io.muster.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings this member's new peer URLs into the log: those of `etcdctl readdress`, or those of its flags once
/// the [PeerSearch] allows it. Each member proposes only its own, so a wrong list on one machine cannot move
/// another member. The other URLs of the list are only dialed, until the log has newer ones.
final class AddressMover {
    private static final Logger LOG = LoggerFactory.getLogger(AddressMover.class);
    private static final int RETRY_TICKS = 20;
    private static final int LOOK_TICKS = 5;

    private final Storage storage;
    private final Store store;
    private final Keyspace keyspace;
    private final RaftEngine engine;
    private final Function<MemberChange, CompletableFuture<CommandOutcome>> propose;
    private final MemberLinks links;
    private final JobStatus status;
    private final Scheduler scheduler;
    private final long self;
    private volatile PendingAddresses pending;
    private volatile boolean underWay;
    private volatile boolean current;
    private int pause;
    private long ticks;

    AddressMover(MembershipTasks.Setup setup, Function<MemberChange, CompletableFuture<CommandOutcome>> propose) {
        this.storage = setup.storage();
        this.store = setup.store();
        this.keyspace = setup.keyspace();
        this.engine = setup.engine();
        this.links = setup.links();
        this.status = setup.moveStatus();
        this.scheduler = setup.scheduler();
        this.propose = propose;
        this.self = storage.identity().memberId();
        this.pending = storage.addresses();
    }

    PendingAddresses pending() {
        return pending;
    }

    /// Call often, on the engine's thread.
    void tick() {
        PeerSearch search = links.search();
        search.tick(scheduler.nanoTime());
        links.setBesideCopy(search.isBesideCopy());
        if (ticks++ % LOOK_TICKS == 0) {
            report(search.status());
        }
        List<String> configured = search.newUrls();
        boolean idle = pending.changes().isEmpty() && configured.isEmpty();
        if (idle || underWay || engine.status().leaderId() == 0 || --pause > 0) {
            return;
        }
        if (!current) {
            underWay = true;
            var _ = keyspace.barrier().whenComplete((failure, fault) -> {
                current = fault == null && failure.isEmpty();
                underWay = false;
            });
            return;
        }
        pause = LOOK_TICKS;
        Optional<List<String>> readdressed = pending.of(self).filter(urls -> !urls.equals(stored(self)));
        if (readdressed.isPresent()) {
            move(readdressed.get());
            return;
        }
        dropCompleted();
        // Also if the log has them: an earlier process may have proposed others, which must not come last.
        if (!configured.isEmpty() && (configured.equals(stored(self)) || search.mayReplace(stored(self)))) {
            move(configured);
        }
    }

    private void report(AddressStatus addresses) {
        Optional<AddressStatus.Obstacle> obstacle = addresses.obstacle();
        if (obstacle.isPresent() && obstacle.get().needsOperator()) {
            status.failedSeverely(obstacle.get().problem(), obstacle.get().remedy());
        } else if (obstacle.isPresent()) {
            status.failed(obstacle.get().problem(), obstacle.get().remedy());
        } else if (addresses.moved()) {
            status.failed(
                    "the member's new peer URL "
                            + String.join(",", links.search().newUrls()) + " is not committed yet",
                    stored(self).equals(placeholder(self))
                            ? "start the member that is still listed at that URL, or remove it"
                            : "start the other members");
        } else {
            status.succeeded();
        }
    }

    // Members that swap URLs would wait for each other, so each gives up its old URL first.
    private void move(List<String> wanted) {
        boolean taken =
                members().decide(new MemberChange.Move(self, wanted), false).verdict() == MemberVerdict.PEER_URL_TAKEN;
        List<String> urls = taken ? placeholder(self) : wanted;
        pause = RETRY_TICKS;
        if (taken && urls.equals(stored(self))) {
            return;
        }
        if (taken) {
            LOG.warn("another member still has the peer URL {}; waiting until it has moved or is removed", wanted);
        } else if (!urls.equals(stored(self))) {
            LOG.info("publishing the new peer URL {}", wanted);
        }
        underWay = true;
        var _ = propose.apply(new MemberChange.Move(self, urls)).whenComplete((outcome, _) -> {
            if (outcome instanceof MembershipOutcome(MemberVerdict verdict, long _) && verdict == MemberVerdict.DONE) {
                engine.execute(() -> settleAt(urls));
            } else {
                underWay = false;
            }
        });
    }

    private void settleAt(List<String> committed) {
        if (committed.equals(links.search().newUrls())) {
            links.search().settle(engine.termStart());
        }
        underWay = false;
    }

    private void dropCompleted() {
        var rest = new PendingAddresses(
                pending.changes().stream().filter(this::isOpen).toList());
        if (!rest.equals(pending)) {
            engine.watchdog().excuse(() -> {
                try {
                    storage.saveAddresses(rest);
                } catch (IOException e) {
                    LOG.warn("cannot save the pending peer URLs: {}", Reason.of(e));
                }
            });
            pending = rest;
        }
    }

    private boolean isOpen(PendingAddresses.AddressChange change) {
        List<String> urls = stored(change.id());
        return !urls.equals(change.to()) && (urls.equals(change.from()) || urls.equals(placeholder(change.id())));
    }

    private ClusterMembers members() {
        return store.members().knowing(storage.identity().members());
    }

    private List<String> stored(long id) {
        return members().member(id).stream()
                .flatMap(member -> member.peerUrls().stream())
                .sorted()
                .toList();
    }
}
