package io.muster.member.membership;

import io.muster.common.os.Reason;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.Store;
import io.muster.storage.PendingAddresses;
import io.muster.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings the peer URLs of `etcdctl readdress` into the log. Each member proposes only its own, so a wrong list on one
/// machine cannot move another member. The other URLs of the list are only dialed, until the log has newer ones.
final class AddressMover {
    private static final Logger LOG = LoggerFactory.getLogger(AddressMover.class);
    private static final int RETRY_TICKS = 20;

    private final Storage storage;
    private final Store store;
    private final Keyspace keyspace;
    private final RaftEngine engine;
    private final Function<MemberChange, CompletableFuture<CommandOutcome>> propose;
    private final long self;
    private volatile PendingAddresses pending;
    private volatile boolean underWay;
    private volatile boolean current;
    private int pause;

    AddressMover(
            Storage storage,
            Store store,
            Keyspace keyspace,
            RaftEngine engine,
            Function<MemberChange, CompletableFuture<CommandOutcome>> propose) {
        this.storage = storage;
        this.store = store;
        this.keyspace = keyspace;
        this.engine = engine;
        this.propose = propose;
        this.self = storage.identity().memberId();
        this.pending = storage.addresses();
    }

    PendingAddresses pending() {
        return pending;
    }

    /// Call often, on the engine's thread.
    void tick() {
        if (pending.changes().isEmpty() || underWay || engine.status().leaderId() == 0 || --pause > 0) {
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
        pause = RETRY_TICKS;
        pending.of(self).filter(urls -> !urls.equals(stored(self))).ifPresentOrElse(this::move, this::dropCompleted);
    }

    // Members that swap URLs would wait for each other, so each gives up its old URL first.
    private void move(List<String> wanted) {
        boolean taken =
                members().decide(new MemberChange.Move(self, wanted), false).verdict() == MemberVerdict.PEER_URL_TAKEN;
        List<String> urls = taken ? placeholder(self) : wanted;
        if (urls.equals(stored(self))) {
            return;
        }
        if (taken) {
            LOG.warn("another member still has the peer URL {}; waiting until it has moved or is removed", wanted);
        } else {
            LOG.info("publishing the new peer URL {}", wanted);
        }
        underWay = true;
        var _ = propose.apply(new MemberChange.Move(self, urls)).whenComplete((_, _) -> underWay = false);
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

    private static List<String> placeholder(long id) {
        return List.of("https://moving-" + Long.toHexString(id) + ".invalid:2380");
    }
}
