package io.muster.fleetd.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitSummary;
import io.muster.fleetd.MemorySystemd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalUnitsTest {
    private static final UnitFile SLEEP = UnitFile.parse("[Service]\nExecStart=/bin/sleep 9\n");

    @TempDir
    private Path directory;

    private final MemorySystemd systemd = new MemorySystemd();

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void whatWasStartedIsKnownToTheNextDaemonAndNothingStaysOfWhatWasRemoved() throws IOException {
        var first = new LocalUnits(directory, systemd);
        first.load("a.service", SLEEP);
        first.load("b.service", SLEEP);
        first.start("a.service");
        var next = new LocalUnits(directory, systemd);
        next.read();
        assertEquals(Set.of("a.service"), next.started());
        assertEquals(Map.of("a.service", UnitSummary.of(SLEEP), "b.service", UnitSummary.of(SLEEP)), next.files());
        next.remove("a.service");
        next.remove("b.service");
        assertEquals(List.of(), names());
    }

    @Test
    void aFailedLoadLeavesNothingAndNeedsNoReload() throws IOException {
        var units = new LocalUnits(directory, systemd);
        systemd.refuse("a.service");
        assertThrows(IOException.class, () -> units.load("a.service", SLEEP));
        assertEquals(List.of(), names());
        units.reload();
        assertEquals(List.of(), systemd.calls());
        units.load("b.service", SLEEP);
        units.load("c.service", SLEEP);
        units.start("b.service");
        units.start("c.service");
        assertEquals(List.of("reload", "start b.service", "start c.service"), systemd.allCalls());
    }

    @Test
    void aFullDiskLeavesNothingOfAUnit() throws IOException {
        Files.createSymbolicLink(directory.resolve("a.service"), Path.of("/dev/full"));
        var units = new LocalUnits(directory, systemd);
        var fault = assertThrows(IOException.class, () -> units.load("a.service", SLEEP));
        assertEquals(directory.resolve("a.service") + ": No space left on device", fault.getMessage());
        assertEquals(List.of(), names());
        assertEquals(Map.of(), units.files());
    }

    @Test
    void aUnitThatCannotBeMarkedDoesNotStart() throws IOException {
        var units = new LocalUnits(directory, systemd);
        units.load("a.service", SLEEP);
        Files.createDirectory(directory.resolve("a.service.starting"));
        assertThrows(IOException.class, () -> units.start("a.service"));
        assertEquals(Set.of(), units.started());
        assertEquals(List.of(), systemd.calls());
        units.read();
        units.start("a.service");
        assertEquals(List.of("a.service", "a.service.started"), names());
    }

    @Test
    void aFileOfSomebodyElseIsLeftAlone() throws IOException {
        Files.writeString(directory.resolve("README"), "no unit");
        var units = new LocalUnits(directory, systemd);
        units.read();
        assertEquals(Map.of(), units.files());
        assertEquals(List.of("README"), names());
    }
}
