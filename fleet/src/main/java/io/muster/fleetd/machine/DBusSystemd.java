package io.muster.fleetd.machine;

import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.messages.Error;
import org.freedesktop.dbus.messages.Message;
import org.freedesktop.dbus.types.Variant;
import org.jspecify.annotations.Nullable;

/// The systemd behind a message bus. A bus that went away is connected to again by the next call.
public final class DBusSystemd implements Systemd {
    private static final String SYSTEMD = "org.freedesktop.systemd1";
    private static final String MANAGER = SYSTEMD + ".Manager";
    private static final String REPLACE = "replace";
    private static final String PATH = "/org/freedesktop/systemd1";
    private static final int SIGKILL = 9;
    // the default of D-Bus clients
    static final Duration TIMEOUT = Duration.ofSeconds(25);

    private static final class UnknownUnit extends IOException {
        UnknownUnit(String cause) {
            super(cause);
        }
    }

    private final String socket;
    private final Duration timeout;
    private final Printer printer;
    private final StartJobs jobs = new StartJobs();
    private @Nullable MessageBus bus;

    /// @param user whether to use the systemd of the user, not that of the machine
    public DBusSystemd(boolean user) {
        this(
                user ? userBus(System.getenv()) : "/run/dbus/system_bus_socket",
                user ? List.of("--user") : List.of(),
                TIMEOUT);
    }

    /// @param scope the option by which systemd's own programs speak of the same units
    DBusSystemd(String socket, List<String> scope, Duration timeout) {
        this.timeout = timeout;
        this.socket = socket;
        this.printer = new Printer(scope);
    }

    private static String userBus(Map<String, String> environment) {
        String runtime = environment.getOrDefault("XDG_RUNTIME_DIR", "/run/user/0");
        return environment
                .getOrDefault("DBUS_SESSION_BUS_ADDRESS", "unix:path=" + runtime + "/bus")
                .replaceAll("^unix:path=|[,;].*", "");
    }

    @Override
    public void link(Path file) throws IOException {
        ask("LinkUnitFiles", "asbb", List.of(file.toString()), true, true);
    }

    @Override
    public void enable(Path file) throws IOException {
        ask("EnableUnitFiles", "asbb", List.of(file.toString()), true, true);
    }

    @Override
    public void disable(String unit) throws IOException {
        undo("DisableUnitFiles", "asb", List.of(unit), true);
    }

    @Override
    public void reload() throws IOException {
        ask("Reload", "");
    }

    @Override
    public synchronized void start(String unit) throws IOException {
        ask("StartUnit", "ss", unit, REPLACE);
        jobs.watch(unit);
    }

    @Override
    public Optional<String> startFailure(String unit) {
        return jobs.failure(unit);
    }

    @Override
    public void stop(String unit) throws IOException {
        undo("StopUnit", "ss", unit, REPLACE);
        jobs.forget(unit);
    }

    @Override
    public void kill(String unit) throws IOException {
        undo("KillUnit", "ssi", unit, "all", SIGKILL);
    }

    @Override
    public long restarts(String service) throws IOException {
        String path =
                PATH + "/unit/" + HexFormat.of().withPrefix("_").formatHex(service.getBytes(StandardCharsets.UTF_8));
        Object value =
                askAt(path, "org.freedesktop.DBus.Properties", "Get", "ss", SYSTEMD + ".Service", "NRestarts")[0];
        return value instanceof Variant<?> variant && variant.getValue() instanceof Number count
                ? count.longValue()
                : 0;
    }

    @Override
    public void resetFailed(String unit) throws IOException {
        undo("ResetFailedUnit", "s", unit);
    }

    @Override
    public synchronized Map<String, Activity> activities(Collection<String> units) throws IOException {
        Map<String, Activity> activities = new TreeMap<>();
        for (Object unit : (List<?>) ask("ListUnitsByNames", "as", List.copyOf(units))[0]) {
            Object[] fields = (Object[]) unit;
            if (!fields[2].equals("not-found")) {
                var activity = new Activity(fields[2].toString(), fields[3].toString(), fields[4].toString());
                boolean queued = !activity.isUp() && fields[8].toString().endsWith("start");
                activities.put(fields[0].toString(), queued ? Activity.QUEUED : activity);
                if (queued || activity.isUp()) {
                    jobs.clear(fields[0].toString());
                }
            }
        }
        return activities;
    }

    @Override
    public Answer answer(Question question) throws IOException, InterruptedException {
        return printer.answer(question);
    }

    private void undo(String method, String signature, Object... arguments) throws IOException {
        try {
            ask(method, signature, arguments);
        } catch (UnknownUnit e) {
            // then there is nothing to undo: systemd forgets by itself a unit that is down and has not
            // failed
        }
    }

    private Object[] ask(String method, String signature, Object... arguments) throws IOException {
        return askAt(PATH, MANAGER, method, signature, arguments);
    }

    private synchronized Object[] askAt(String path, String type, String method, String signature, Object... arguments)
            throws IOException {
        try {
            Message reply = reply(path, type, method, signature, arguments);
            if (reply instanceof Error) {
                String cause = reply.getParameters()[0].toString();
                throw reply.getName().equals(SYSTEMD + ".NoSuchUnit") ? new UnknownUnit(cause) : new IOException(cause);
            }
            return reply.getParameters();
        } catch (DBusException e) {
            throw new IOException("no answer from the message bus at " + socket + ": " + e.getMessage(), e);
        }
    }

    private Message reply(String path, String type, String method, String signature, Object... arguments)
            throws IOException, DBusException {
        MessageBus known = bus;
        if (known != null) {
            try {
                return known.callAt(SYSTEMD, path, type, method, signature, List.of(arguments));
            } catch (IOException e) {
                bus = null;
                known.close();
                if (e instanceof InterruptedIOException) {
                    throw e;
                }
            }
        }
        MessageBus fresh = MessageBus.connect(socket, timeout);
        bus = fresh;
        jobs.subscribe(fresh);
        return fresh.callAt(SYSTEMD, path, type, method, signature, List.of(arguments));
    }
}
