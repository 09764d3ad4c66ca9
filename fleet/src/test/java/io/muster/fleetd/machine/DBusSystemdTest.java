package io.muster.fleetd.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.fleetd.machine.BusService.Answer;
import io.muster.fleetd.machine.Systemd.Activity;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.messages.MethodCall;
import org.freedesktop.dbus.types.UInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls over a real bus, with a service on it that answers as systemd does.
@Tag("integration")
class DBusSystemdTest {
    private LocalBus bus;
    private BusService service;
    private DBusSystemd systemd;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        bus = new LocalBus(directory);
        service = new BusService(bus.socket, DBusSystemdTest::answer);
        systemd = new DBusSystemd(bus.socket, List.of(), DBusSystemd.TIMEOUT);
    }

    @AfterEach
    void stop() throws IOException {
        service.close();
        bus.close();
    }

    private static Answer answer(MethodCall call) {
        return switch (call.getName()) {
            case "StartUnit" -> Answer.of("org.freedesktop.systemd1.UnitMasked", "Unit a.service is masked.");
            case "ResetFailedUnit" -> Answer.of("org.freedesktop.systemd1.NoSuchUnit", "Unit a.service not loaded.");
            case "StopUnit" -> Answer.of("o", new DBusPath("/org/freedesktop/systemd1/job/1"));
            case "ListUnitsByNames" ->
                Answer.of("a(ssssssouso)", List.of(unit("a.service", "loaded"), unit("b.service", "not-found")));
            default -> Answer.of("");
        };
    }

    private static Object[] unit(String name, String load) {
        var path = new DBusPath("/");
        return new Object[] {name, "", load, "active", "running", "", path, new UInt32(0), "", path};
    }

    @Test
    void unitsThatSystemdDoesNotKnowAreLeftOut() throws IOException {
        assertEquals(
                Map.of("a.service", new Activity("loaded", "active", "running")),
                systemd.activities(List.of("a.service", "b.service")));
    }

    @Test
    void aRefusalGivesTheCause() {
        IOException refusal = assertThrows(IOException.class, () -> systemd.start("a.service"));
        assertEquals("Unit a.service is masked.", refusal.getMessage());
    }

    @Test
    void aBusThatWentAwayIsFoundAgain() throws Exception {
        systemd.stop("a.service");
        bus.close();
        assertThrows(IOException.class, () -> systemd.stop("a.service"));
        assertThrows(IOException.class, () -> systemd.stop("a.service"));
        bus.restart();
        service = new BusService(bus.socket, DBusSystemdTest::answer);
        systemd.stop("b.service");
        assertEquals(List.of("StopUnit ss [b.service, replace]"), service.calls());
    }

    @Test
    void theCallsAreThoseOfSystemd() throws IOException {
        systemd.link(Path.of("/run/a.service"));
        systemd.enable(Path.of("/run/a.service"));
        systemd.reload();
        systemd.disable("a.service");
        systemd.resetFailed("a.service");
        assertEquals(
                List.of(
                        "LinkUnitFiles asbb [[/run/a.service], true, true]",
                        "EnableUnitFiles asbb [[/run/a.service], true, true]",
                        "Reload  []",
                        "DisableUnitFiles asb [[a.service], true]",
                        "ResetFailedUnit s [a.service]"),
                service.calls());
    }

    @Test
    void hungSystemdTimesOutAndIsReconnected() throws Exception {
        bus.close();
        bus.restart();
        var resume = new CompletableFuture<Answer>();
        service = new BusService(bus.socket, _ -> resume.join());
        var impatient = new DBusSystemd(bus.socket, List.of(), Duration.ofSeconds(2));
        assertThrows(InterruptedIOException.class, impatient::reload);
        resume.complete(Answer.of(""));
        impatient.kill("a.service");
        assertEquals(List.of("Reload  []", "KillUnit ssi [a.service, all, 9]"), service.calls());
    }
}
