package io.muster.fleetctl;

import io.muster.fleet.plan.Admission;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.keyspace.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The cluster as its keyspace has it, for when no daemon answers. Daemons see a change as one of their own.
final class FleetKeyspace implements Fleet {
    /// Where a machine of the cluster finds the keyspace.
    static final String ENDPOINTS = "http://127.0.0.1:2379,http://127.0.0.1:4001";

    private static final String AWAY = """
            Error reading the cluster from its keyspace (%s)
            Does --endpoint or FLEETCTL_ENDPOINT name members of the keyspace, with the v2 API?""";

    private final Duration timeout;
    private final Registry registry;
    private final Machines machines;

    /// @param prefix the key that everything of fleet is below
    FleetKeyspace(List<Server> members, String prefix) {
        var keys = new KeyspaceMembers(members);
        Key root = Key.of(prefix);
        this.timeout = members.getFirst().timeout();
        this.registry = new Registry(keys, root);
        this.machines = new Machines(keys, root);
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    @Override
    public List<Machine> machines() throws IOException {
        return ask(machines::list);
    }

    @Override
    public List<StoredUnit> units() throws IOException {
        return ask(registry::units);
    }

    @Override
    public Optional<StoredUnit> unit(String name) throws IOException {
        return ask(() -> registry.unit(name));
    }

    @Override
    public List<UnitStatus> states() throws IOException {
        return ask(registry::statuses);
    }

    @Override
    public List<UnitStatus> states(String unit) throws IOException {
        return ask(() -> registry.statuses(unit));
    }

    @Override
    public void submit(String name, UnitFile file, TargetState desired) throws IOException {
        change(() -> {
            // what the API would refuse, for no daemon looks at it here
            Admission.check(UnitName.parse(name), file, registry.scheduled());
            registry.put(name, file, desired);
        });
    }

    @Override
    public void setDesired(String name, TargetState state) throws IOException {
        change(() -> {
            if (state != TargetState.INACTIVE && new UnitName(name).isTemplate()) {
                throw new IllegalArgumentException("cannot activate template \"" + name + "\"");
            }
            registry.setDesired(name, state);
        });
    }

    @Override
    public boolean destroy(String name) throws IOException {
        return ask(() -> registry.destroy(name));
    }

    @Override
    public void close(String machine) throws IOException {
        change(() -> machines.close(machine));
    }

    @Override
    public void open(String machine) throws IOException {
        change(() -> machines.open(machine));
    }

    @Override
    public boolean move(String unit, String from, String to) throws IOException {
        return ask(() -> registry.move(unit, from, to));
    }

    private static void change(Runnable change) throws IOException {
        ask(() -> {
            change.run();
            return change;
        });
    }

    private static <T> T ask(Supplier<T> question) throws IOException {
        try {
            return question.get();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (KeyspaceUnavailable e) {
            throw new FleetAway(AWAY.formatted(e.getMessage()));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
