package io.muster.fleet.store;

import io.muster.fleet.plan.Machine;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The machines that are up, the metadata that the API gave them, and which of them are closed to new units.
///
/// All methods throw [KeyspaceUnavailable] when no member answers.
public final class Machines {
    private static final String MACHINES = "machines";
    private static final String DUPLICATES = "duplicates";
    private static final String OBJECT = "object";
    private static final String METADATA = "metadata";
    // fleet 1.0.0 passes over names that it does not know here
    private static final String CLOSED = "closed";
    private static final String LEAVING = "leaving";

    private final FleetKeys keys;

    public Machines(SharedKeyspace client, Key root) {
        this.keys = new FleetKeys(client, root);
    }

    /// All machines by id.
    public List<Machine> list() {
        return keys.children(keys.under(MACHINES)).stream()
                .flatMap(node -> machine(node).stream())
                .sorted(Comparator.comparing(Machine::id))
                .toList();
    }

    public Optional<Machine> find(String id) {
        return keys.client().read(keys.under(MACHINES, id)).flatMap(Machines::machine);
    }

    /// Whether a machine is up and takes new units.
    boolean isOpen(String id) {
        return find(id).filter(machine -> !machine.closed()).isPresent();
    }

    private static Optional<Machine> machine(Node node) {
        return FleetKeys.value(node, OBJECT)
                .flatMap(StoredJson::machine)
                .map(machine -> new Machine(
                        node.key().name(),
                        machine.ip(),
                        metadata(node, machine),
                        FleetKeys.child(node, CLOSED).isPresent()));
    }

    private static Map<String, String> metadata(Node node, Machine machine) {
        Map<String, String> metadata = new TreeMap<>(machine.metadata());
        FleetKeys.child(node, METADATA).stream()
                .flatMap(FleetKeys::files)
                .forEach(file ->
                        metadata.put(file.key().name(), FleetKeys.value(file).orElse("")));
        // empty text hides what the machine itself says
        metadata.values().removeIf(String::isEmpty);
        return metadata;
    }

    /// Registers a machine unless its ID is registered. Returns whether it was not.
    public boolean announce(Registration registration, Duration ttl) {
        return keys.create(object(registration), StoredJson.machine(registration), ttl);
    }

    /// Extends the TTL of a registration. Returns false if it has expired or was overwritten.
    public boolean renew(Registration registration, Duration ttl) {
        return keys.extend(object(registration), StoredJson.machine(registration), ttl);
    }

    /// Replaces a registration. Returns false if it has changed since it was read.
    public boolean replace(Registration.Stored old, Registration registration, Duration ttl) {
        return keys.replace(object(registration), old.value(), StoredJson.machine(registration), ttl);
    }

    public Optional<Registration.Stored> registration(String id) {
        return keys.client().read(keys.under(MACHINES, id, OBJECT)).map(node -> {
            String value = FleetKeys.value(node).orElse("");
            return new Registration.Stored(
                    value,
                    StoredJson.machine(value).map(Machine::ip).orElse(""),
                    StoredJson.instance(value),
                    node.modifiedIndex(),
                    node.expiration() != null);
        });
    }

    private Key object(Registration registration) {
        return keys.under(MACHINES, registration.machine().id(), OBJECT);
    }

    /// Tells `etcdctl doctor` that the machines at these addresses have one ID.
    public void reportDuplicate(String id, String addresses, Duration ttl) {
        keys.keep(keys.under(DUPLICATES, id), addresses, ttl);
    }

    public void endDuplicate(String id) {
        keys.remove(keys.under(DUPLICATES, id));
    }

    /// The directory with a machine's announcement and metadata.
    public Key directory(String id) {
        return keys.under(MACHINES, id);
    }

    /// Closes a machine until it has left or the TTL expires. A machine closed by an operator stays closed.
    public void announceLeaving(String id, Duration ttl) {
        Key closed = keys.under(MACHINES, id, CLOSED);
        if (!keys.extend(closed, LEAVING, ttl)) {
            keys.create(closed, LEAVING, ttl);
        }
    }

    public void leave(Registration registration) {
        keys.remove(object(registration), StoredJson.machine(registration));
        keys.remove(keys.under(MACHINES, registration.machine().id(), CLOSED), LEAVING);
    }

    /// Sets metadata that outlives the machine; empty text hides the machine's own.
    public void setMetadata(String id, String name, String value) {
        keys.set(keys.under(MACHINES, id, METADATA, name), value, null);
    }

    /// Has a machine keep its units and get no others, until it is opened.
    public void close(String id) {
        keys.set(keys.under(MACHINES, id, CLOSED), "true", null);
    }

    public void open(String id) {
        keys.remove(keys.under(MACHINES, id, CLOSED));
    }
}
