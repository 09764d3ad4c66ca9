package io.muster.fleetd.machine;

import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What the agent needs of systemd. Every method throws an IOException with the cause when systemd refuses.
/// To stop or forget what systemd does not know is no fault.
public interface Systemd {
    /// The three states that systemd tells of a unit, such as `loaded`, `active` and `running`.
    record Activity(String load, String active, String sub) {
        /// A start that is requested and has not begun. systemd itself calls such a unit inactive.
        static final Activity QUEUED = new Activity("loaded", "activating", "start-queued");

        boolean isStopping() {
            return active.equals("deactivating");
        }

        /// Whether it runs, or is on the way there or back.
        boolean isUp() {
            return !active.equals("inactive") && !active.equals("failed");
        }
    }

    /// Makes a unit file known by a link, which lasts until the machine goes down.
    void link(Path file) throws IOException;

    /// Follows the section `[Install]` of a unit file.
    void enable(Path file) throws IOException;

    /// Takes back [#link] and [#enable].
    void disable(String unit) throws IOException;

    /// Has systemd read all unit files again.
    void reload() throws IOException;

    /// Begins to start a unit, without waiting for it.
    void start(String unit) throws IOException;

    /// Why the last start ended before the unit ran, as of the last call of [#activities].
    Optional<String> startFailure(String unit);

    /// Begins to stop a unit, without waiting for it.
    void stop(String unit) throws IOException;

    /// Sends SIGKILL to all processes of a unit.
    void kill(String unit) throws IOException;

    /// How often `Restart=` has restarted a service since it was started.
    long restarts(String service) throws IOException;

    /// Forgets that a unit has failed.
    void resetFailed(String unit) throws IOException;

    /// The states of those of the units that systemd knows.
    Map<String, Activity> activities(Collection<String> units) throws IOException;

    /// Has systemd's own programs print what people want to know about a unit.
    Answer answer(Question question) throws IOException, InterruptedException;

    /// The states of those of the units that are starting, running or stopping.
    default Map<String, Activity> up(Collection<String> units) throws IOException {
        Map<String, Activity> up = new TreeMap<>(units.isEmpty() ? Map.of() : activities(units));
        up.values().removeIf(activity -> !activity.isUp());
        return up;
    }
}
