package io.muster.fleetd.machine;

import io.muster.common.os.Reason;
import io.muster.fleet.plan.Requirements;
import io.muster.fleet.unit.UnitBehavior;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import io.muster.fleet.unit.UnitSummary;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The units whose files the agent has written on this machine. Those it has started have a mark beside the
/// file, so that a daemon that starts again repeats nothing, not even what has ended by now.
final class LocalUnits {
    private static final Logger LOG = LoggerFactory.getLogger(LocalUnits.class);
    // no types of a unit, so no unit has the name of a mark
    private static final String STARTED = ".started";
    private static final String STARTING = ".starting";

    private final Path directory;
    private final Systemd systemd;
    private final Set<String> strangers = new HashSet<>();
    private final SortedMap<String, UnitSummary> files = new TreeMap<>();
    private final Set<String> started = new HashSet<>();
    private boolean changed;

    LocalUnits(Path directory, Systemd systemd) {
        this.directory = directory;
        this.systemd = systemd;
    }

    /// Looks into the directory, which somebody else may have changed.
    synchronized void read() throws IOException {
        files.clear();
        Files.createDirectories(directory);
        try (DirectoryStream<Path> present = Files.newDirectoryStream(directory)) {
            for (Path file : present) {
                read(file, String.valueOf(file.getFileName()));
            }
        }
        started.retainAll(files.keySet());
    }

    private void read(Path file, String name) throws IOException {
        if (name.equals(Presence.STAMP) || name.equals(Instance.FILE)) {
            return;
        }
        if (name.endsWith(STARTED)) {
            started.add(name.substring(0, name.length() - STARTED.length()));
            return;
        }
        if (name.endsWith(STARTING)) {
            // a daemon ended before the unit had started
            Files.delete(file);
            return;
        }
        try {
            UnitName.parse(name);
            files.put(name, UnitSummary.of(UnitFile.parse(Files.readString(file))));
        } catch (IllegalArgumentException e) {
            if (strangers.add(name)) {
                LOG.warn("{} is left alone: {}", file, e.getMessage());
            }
        }
    }

    /// The files by unit, as they were last read or written.
    synchronized Map<String, UnitSummary> files() {
        return Map.copyOf(files);
    }

    /// The units that must run on at most one machine: all but the global ones.
    synchronized Set<String> exclusive() {
        return files.entrySet().stream()
                .filter(file -> !Requirements.of(
                                new UnitName(file.getKey()), file.getValue().rules())
                        .global())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    synchronized UnitBehavior behavior(String unit) throws IOException {
        return new UnitBehavior(new UnitName(unit), UnitFile.parse(Files.readString(directory.resolve(unit))));
    }

    /// The units that were started and not stopped.
    synchronized Set<String> started() {
        return Set.copyOf(started);
    }

    /// Writes a unit's file and makes systemd know it. When that fails, nothing of it stays.
    synchronized void load(String unit, UnitFile text) throws IOException {
        Path file = directory.resolve(unit);
        try {
            write(file, text.text());
            systemd.link(file);
            if (text.has("Install")) {
                systemd.enable(file);
            }
            files.put(unit, UnitSummary.of(text));
            changed = true;
        } catch (IOException e) {
            Files.deleteIfExists(file);
            systemd.disable(unit);
            throw e;
        }
    }

    /// Removes a unit that is down.
    synchronized void remove(String unit) throws IOException {
        changed = true;
        systemd.disable(unit);
        systemd.resetFailed(unit);
        Files.deleteIfExists(directory.resolve(unit + STARTED));
        Files.deleteIfExists(directory.resolve(unit));
        started.remove(unit);
        files.remove(unit);
    }

    /// Has systemd read the files again if any has changed.
    synchronized void reload() throws IOException {
        if (changed) {
            systemd.reload();
            changed = false;
        }
    }

    synchronized void start(String unit) throws IOException {
        reload();
        // on a full disk this fails, and nothing runs that the next daemon would start again
        Path mark = directory.resolve(unit + STARTING);
        write(mark, "");
        try {
            systemd.start(unit);
        } catch (IOException e) {
            Files.delete(mark);
            throw e;
        }
        started.add(unit);
        Files.move(mark, directory.resolve(unit + STARTED), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void write(Path file, String text) throws IOException {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new IOException(Reason.of(file, e), e);
        }
    }

    /// Begins to stop a unit, without waiting for it.
    synchronized void stop(String unit) throws IOException {
        systemd.stop(unit);
        started.remove(unit);
        Files.deleteIfExists(directory.resolve(unit + STARTED));
    }
}
