package io.muster.offline.etcd;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Read;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The store of an original etcd, which its log continues. Each entry is carried out by the commands that have the
/// same effect here.
final class Replay {
    private static final Command.Adopt INDEX_ALONE = new Command.Adopt(ClusterMembers.NONE, Access.NONE);

    private final Store keys = new Store(Store.DEFAULT_HISTORY_SIZE);
    private final SystemKeys system;
    private final EtcdGroup group;
    // etcd compares the original bytes, which U+FFFD hides. These are the checksums of such values in the log.
    private final Map<Key, Long> valueSums = new HashMap<>();
    private Instant now;
    private long lastV3Request;
    // The last entry that the initial state contains, if the log has it too.
    private long contained;

    /// @param now the time as of which requests are carried out, because the log does not have their time. It
    ///     only shows in the time to live that past events tell, as after a restart of the original
    Replay(Namespaces start, EtcdGroup group, Instant now) {
        this.group = group;
        this.now = now;
        this.system = new SystemKeys(start.system());
        keys.restore(start.keys());
    }

    /// The state of etcd 3.6, which has no v2 keys, as of the last entry in its bbolt file.
    static Replay of(DbHead db, Instant now) {
        ClusterMembers members = db.members();
        List<Long> voters =
                List.copyOf(members.present().minusAll(members.learners()).keySet());
        Replay replay = new Replay(Namespaces.EMPTY, new EtcdGroup(voters, members.learners()), now);
        replay.system.load(members, db.version());
        replay.contained = db.index();
        return replay;
    }

    /// A copy of the keys that goes its own way.
    Replay fork() {
        Replay copy = new Replay(new Namespaces(keys.image(), system.root()), group.copy(), now);
        copy.valueSums.putAll(valueSums);
        copy.contained = contained;
        return copy;
    }

    /// Sets the time for the next requests, as above.
    void setTime(Instant time) {
        now = time;
    }

    /// Carries out an entry.
    void apply(EtcdEntry entry) throws IOException {
        perform(entry, false);
    }

    /// Carries out an entry.
    ///
    /// @return the commands that do the same to a store with the state of [#image] from before; empty when the
    ///     entry changes nothing
    List<Command> translate(EtcdEntry entry) throws IOException {
        return perform(entry, true);
    }

    /// The state after the entries so far.
    StoreImage image() throws IOException {
        StoreImage image = keys.image();
        return new StoreImage(
                image.index(), image.logTime(), image.root(), members(), image.history(), system.access());
    }

    /// The keys of clients after the entries so far.
    Tree.Directory root() {
        return keys.image().root();
    }

    /// The index after the entries so far.
    long index() {
        return keys.index();
    }

    /// The group after the entries so far.
    EtcdGroup group() {
        return group;
    }

    /// The version of the cluster, as 304 for etcd 3.4.
    int version() {
        return system.version();
    }

    /// The Raft index of the last request to the v3 API so far; 0 when there was none.
    long lastV3Request() {
        return lastV3Request;
    }

    private ClusterMembers members() throws IOException {
        return system.members().withLearners(group.learners());
    }

    private List<Command> perform(EtcdEntry entry, boolean isToKeep) throws IOException {
        if (entry.data().isEmpty() || entry.index() <= contained) {
            return List.of();
        }
        if (entry.type() == EtcdEntry.MEMBERS) {
            MemberEntry change = MemberEntry.parse(entry.data());
            int indices = group.rejects(change) ? 0 : system.apply(change);
            if (indices > 0) {
                group.apply(change, entry.index());
            }
            return perform(adopt(indices, isToKeep));
        }
        Optional<EtcdRequest> request = EtcdRequest.parse(entry.data());
        if (request.isEmpty()) {
            lastV3Request = entry.index();
            return List.of();
        }
        long before = keys.index();
        List<Command> commands = perform(commands(request.get(), isToKeep));
        if (keys.index() > before) {
            rememberValue(request.get());
        }
        return commands;
    }

    private List<Command> perform(List<Command> commands) {
        if (!commands.isEmpty()) {
            keys.apply(new Entry(Instant.EPOCH, commands));
        }
        return commands;
    }

    private void rememberValue(EtcdRequest request) {
        if (request.method().equals("PUT") && !request.refresh()) {
            valueSums.compute(request.path(), (_, _) -> request.valueSum());
        }
    }

    private boolean comparesOtherBytes(EtcdRequest request) {
        Long stored = valueSums.get(request.path());
        return stored != null && request.prevValueSum() != null && !stored.equals(request.prevValueSum());
    }

    private List<Command> commands(EtcdRequest request, boolean isToKeep) throws IOException {
        if (request.method().equals("SYNC")) {
            return List.of(new Command.AsOf(request.at(), new Command.Expire()));
        }
        if (!request.path().isAtOrBelow(Namespaces.KEYS)) {
            // Since 3.5, etcd skips what a removed member publishes.
            if (system.isOfUnknownMember(request.path()) && system.version() >= 305) {
                return List.of();
            }
            Optional<KeyCommand> command = request.command(request.path(), now);
            return command.isEmpty() ? List.of() : adopt(system.apply(command.get()), isToKeep);
        }
        Key key = Namespaces.within(request.path());
        return request.command(key, now)
                .filter(command -> command instanceof Command.Create || !comparesOtherBytes(request))
                .filter(command -> !(command instanceof Command.Update update && isRefused(update)))
                .map(command -> List.<Command>of(new Command.AsOf(now, command)))
                .orElse(List.of());
    }

    private List<Command> adopt(int indices, boolean isToKeep) throws IOException {
        if (indices == 0) {
            return List.of();
        }
        return Collections.nCopies(indices, isToKeep ? new Command.Adopt(members(), system.access()) : INDEX_ALONE);
    }

    // etcd 3.5 refuses to update directories, and its logs contain such requests.
    private boolean isRefused(Command.Update update) {
        return system.version() >= 305
                && keys.get(new Read(update.key(), false, false, Read.Consistency.LOCAL), now) instanceof Event found
                && found.node().dir();
    }
}
