package io.muster.offline.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Read;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.SavedStore;
import io.muster.keyspace.wire.SavedStoreReader;
import io.muster.member.cluster.MachineConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The store of etcd 0.4, which its log continues. Its keys have no namespaces, and the machines are among them.
final class V04Replay {
    private final Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
    private final Instant now;

    /// @param now the time as of which commands are carried out, because the log does not have their time. It
    ///     only shows in the time to live that past events tell
    V04Replay(Instant now) {
        this.now = now;
    }

    /// Continues from a snapshot.
    void restore(SavedStore saved) {
        store.restore(new StoreImage(
                saved.index(), Instant.EPOCH, saved.root(), ClusterMembers.NONE, saved.history(), Access.NONE));
    }

    /// Carries out an entry.
    ///
    /// @return the commands that do the same to a member with the state of [#image] from before; empty when the
    ///     entry changes nothing
    List<Command> apply(V04Entry entry) throws IOException {
        JsonNode members = entry.members();
        return switch (entry.command()) {
            case "etcd:join" -> join(members);
            case "etcd:remove" -> remove(members.path("name").asText());
            case "etcd:setClusterConfig" ->
                apply(new Command.Set(
                        MachineConfig.KEY,
                        false,
                        MachineConfig.kept(members.path("config").toString()).text(),
                        null,
                        false));
            case "etcd:sync" ->
                perform(new Command.AsOf(time(members.path("time")).orElse(Instant.EPOCH), new Command.Expire()));
            case "etcd:get", "raft:nop" -> List.of();
            default -> apply(keyCommand(entry.command(), members));
        };
    }

    /// The state after the entries so far.
    StoreImage image() {
        StoreImage image = store.image();
        ClusterMembers members = ClusterMembers.of(
                machines().stream().map(V04Registration::member).toList(), List.of());
        return new StoreImage(image.index(), image.logTime(), image.root(), members, image.history(), image.access());
    }

    /// The machines after the entries so far, in the order in which they joined.
    List<V04Registration> machines() {
        return V04Registration.in(store.image().root());
    }

    private KeyCommand keyCommand(String command, JsonNode members) throws IOException {
        Key key = Key.of(members.path("key").asText());
        String value = members.path("value").asText();
        boolean dir = members.path("dir").asBoolean();
        Duration ttl = time(members.path("expireTime"))
                .map(end -> Duration.between(now, end))
                .orElse(null);
        Condition condition = new Condition(
                members.path("prevValue").asText(), members.path("prevIndex").asLong());
        return switch (command) {
            case "etcd:set" -> new Command.Set(key, dir, value, ttl, false);
            case "etcd:create" -> {
                // The name is the index without leading zeros, unlike in later versions.
                boolean unique = members.path("unique").asBoolean();
                yield new Command.Create(unique ? key.child(Long.toString(store.index() + 1)) : key, dir, value, ttl);
            }
            case "etcd:update" -> new Command.Update(key, dir, value, ttl, false);
            case "etcd:delete" ->
                new Command.Delete(key, dir, members.path("recursive").asBoolean());
            case "etcd:compareAndSwap" -> new Command.CompareAndSwap(key, value, ttl, condition, false);
            case "etcd:compareAndDelete" -> new Command.CompareAndDelete(key, condition);
            default -> throw new IOException("it has the unknown command " + command);
        };
    }

    private List<Command> join(JsonNode members) {
        String name = members.path("name").asText();
        String raftUrl = members.path("raftURL").asText();
        List<V04Registration> present = machines();
        Optional<V04Registration> known = find(name);
        if (known.isPresent()) {
            V04Registration before = known.get();
            if (before.raftUrl().equals(raftUrl)) {
                return List.of();
            }
            apply(new Command.Update(
                    V04Registration.key(name), false, V04Registration.value(raftUrl, before.etcdUrl()), null, false));
            return change(new MemberChange.Move(before.member().id(), List.of(raftUrl)));
        }
        boolean taken = present.stream().anyMatch(machine -> machine.raftUrl().equals(raftUrl));
        if (taken || (!present.isEmpty() && present.size() >= activeSize())) {
            return List.of();
        }
        String value = V04Registration.value(raftUrl, members.path("etcdURL").asText());
        apply(new Command.Create(V04Registration.key(name), false, value, null));
        return find(name)
                .<List<Command>>map(joined -> List.of(new Command.PublishMember(joined.member())))
                .orElse(List.of());
    }

    private List<Command> remove(String name) {
        Optional<V04Registration> known = find(name);
        if (known.isEmpty()) {
            return List.of();
        }
        apply(new Command.Delete(V04Registration.key(name), false, false));
        return change(new MemberChange.Remove(known.get().member().id()));
    }

    private static List<Command> change(MemberChange change) {
        return List.of(new Command.ChangeMembers(change, List.of(), false));
    }

    private Optional<V04Registration> find(String name) {
        return machines().stream()
                .filter(machine -> machine.name().equals(name))
                .findFirst();
    }

    private int activeSize() {
        Read read = new Read(MachineConfig.KEY, false, false, Read.Consistency.LOCAL);
        return MachineConfig.kept(
                        store.get(read, now) instanceof Event found
                                ? found.node().value()
                                : null)
                .activeSize();
    }

    private List<Command> apply(KeyCommand command) {
        return perform(new Command.AsOf(now, command));
    }

    private List<Command> perform(Command command) {
        List<Command> commands = List.of(command);
        store.apply(new Entry(Instant.EPOCH, commands));
        return commands;
    }

    private static Optional<Instant> time(JsonNode text) {
        return text.isTextual() ? Optional.ofNullable(SavedStoreReader.time(text.asText())) : Optional.empty();
    }
}
