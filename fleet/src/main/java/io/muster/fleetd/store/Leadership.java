package io.muster.fleetd.store;

import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.json.JsonValue;
import io.muster.fleet.store.FleetKeys;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// The lease that one engine of the cluster holds.
public final class Leadership {
    private static final int VERSION = 1;

    private final KeyspaceClient client;
    private final FleetKeys keys;
    private final String machine;

    public Leadership(KeyspaceClient client, Key root, String machine) {
        this.client = client;
        this.keys = new FleetKeys(client, root);
        this.machine = machine;
    }

    /// Whether this machine leads for `ttl` from now on. Takes the lease when nobody holds it.
    public boolean renew(Duration ttl) {
        Key key = lease();
        Optional<String> held = client.read(key).flatMap(FleetKeys::value);
        if (!held.map(this::isOwn).orElse(true) || !isCurrent()) {
            return false;
        }
        String own = text();
        return held.map(value -> value.equals(own) ? keys.extend(key, own, ttl) : keys.replace(key, value, own, ttl))
                .orElseGet(() -> keys.create(key, own, ttl));
    }

    /// Waits until nobody holds the lease, or until that may be so.
    public void awaitEnd() {
        Key key = lease();
        try (Changes changes = client.watch(key)) {
            boolean held = client.read(key).isPresent();
            while (held) {
                held = changes.next().map(event -> event.node().value() != null).orElse(false);
            }
        }
    }

    /// Lets another engine lead at once.
    public void resign() {
        keys.remove(lease(), text());
    }

    // A cluster whose engines are newer is not for this one.
    private boolean isCurrent() {
        Key key = keys.under("engine", "version");
        Optional<Node> node = client.read(key);
        if (node.isEmpty()) {
            return keys.create(key, String.valueOf(VERSION), null);
        }
        String value = FleetKeys.value(node.get()).orElse("");
        int version = value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
        return version == VERSION || (version < VERSION && keys.replace(key, value, String.valueOf(VERSION), null));
    }

    private boolean isOwn(String lease) {
        try {
            return JsonValue.parse(lease).text("MachineID").equals(machine);
        } catch (IllegalArgumentException e) {
            return lease.equals(machine);
        }
    }

    private Key lease() {
        return keys.under("lease", "engine-leader");
    }

    private String text() {
        byte[] json = new JsonWriter()
                .open()
                .member("MachineID", machine)
                .member("Version", VERSION)
                .close()
                .toByteArray();
        return new String(json, StandardCharsets.UTF_8);
    }
}
