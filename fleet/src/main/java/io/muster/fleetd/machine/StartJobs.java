package io.muster.fleetd.machine;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.messages.Message;

/// Records start jobs that failed before their unit ran. Such a unit is `inactive`, like one that has finished, and
/// systemd unloads it with its timestamps, so only the `JobRemoved` signal shows the difference.
final class StartJobs {
    private static final Map<String, String> CAUSES = Map.of(
            "dependency", "a unit that it requires failed to start",
            "assert", "one of its assertions failed",
            "timeout", "its start job timed out",
            "unsupported", "this machine does not support its unit type");

    // has an entry for each started unit
    private final Map<String, Optional<String>> failures = new ConcurrentHashMap<>();

    /// Subscribes to failures only, because signals queue up until the next call.
    void subscribe(MessageBus bus) throws IOException, DBusException {
        bus.onSignal(this::record);
        for (String result : CAUSES.keySet()) {
            bus.call(
                    MessageBus.BUS,
                    MessageBus.BUS,
                    "AddMatch",
                    "s",
                    "type='signal',sender='org.freedesktop.systemd1',member='JobRemoved',arg3='" + result + "'");
        }
    }

    private void record(Message signal) throws DBusException {
        // any local user can address a signal to this connection; only broadcasts have passed the sender filter
        if (signal.getDestination() == null && "JobRemoved".equals(signal.getName())) {
            Object[] fields = signal.getParameters();
            failures.replace(fields[2].toString(), Optional.ofNullable(CAUSES.get(fields[3].toString())));
        }
    }

    void watch(String unit) {
        failures.put(unit, Optional.empty());
    }

    void clear(String unit) {
        failures.replace(unit, Optional.empty());
    }

    void forget(String unit) {
        failures.remove(unit);
    }

    Optional<String> failure(String unit) {
        return failures.getOrDefault(unit, Optional.empty());
    }
}
