package io.muster.storage;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A disk that treats a process as real ones do. What is written shows at once, also to the next process,
/// but a loss of power can take whatever was not forced: any of the sectors written, and any of the changes
/// of names.
///
/// When a force fails, the system forgets that there is anything to write, and mostly goes on showing it:
/// ext4 and XFS do so, while Btrfs shows again what the disk has (Rebello et al., "Can Applications Recover
/// from fsync Failures?").
public final class SimulatedDisk implements Disk {
    private final Map<Path, SimulatedFile> names = new TreeMap<>();
    private final List<Renaming> unforcedNames = new ArrayList<>();
    private final Map<Path, SimulatedFile> durableNames = new TreeMap<>();
    private final AtomicInteger forcesLeft = new AtomicInteger(Integer.MAX_VALUE);
    private final Observer observer;
    private volatile boolean failing;
    private volatile boolean lying;
    private volatile boolean stopped;
    private volatile boolean leftAlone;

    public SimulatedDisk() {
        this(new Observer() {});
    }

    /// @param votes hears of each vote that the member was told is durable, and so may have given
    public SimulatedDisk(Consumer<LogRecord.Vote> votes) {
        this(new Observer() {
            @Override
            public void durable(LogRecord.Vote vote) {
                votes.accept(vote);
            }
        });
    }

    public SimulatedDisk(Observer observer) {
        this.observer = observer;
    }

    /// Sees what a member writes.
    public interface Observer {
        /// A record is written, and not durable yet.
        default void written(LogRecord record) {}

        /// The member was told that this vote is durable, and so may have given it.
        default void durable(LogRecord.Vote vote) {}

        /// Something is about to be forced.
        default void forcing() {}
    }

    private record Renaming(Path directory, Runnable change) {}

    /// A force that did not succeed.
    static final class FailedForce extends IOException {
        private static final long serialVersionUID = 1L;

        FailedForce() {
            super("Input/output error");
        }
    }

    /// Stops the process right before something is forced for the n-th time from now.
    public void stopAtForce(int nth) {
        failing = false;
        forcesLeft.set(nth);
    }

    /// Lets that force fail, after which the process has to stop.
    public void failAtForce(int nth) {
        failing = true;
        forcesLeft.set(nth);
    }

    /// From now on, until the process has ended, says that it has forced files, and does not.
    public void lie() {
        lying = true;
    }

    /// Stops the process now: it can change nothing any more.
    public void stop() {
        stopAtForce(0);
        stopped = true;
    }

    /// The process has ended, and what is left of it here shall find nothing wrong when it is put away: it
    /// is told that everything succeeds, and nothing happens.
    public void leaveAlone() {
        leftAlone = true;
    }

    /// Lets a process begin after one that was killed or gave up: what that one had written is still shown,
    /// but no more durable than it was.
    public synchronized void restart(RandomGenerator random) {
        begin();
        names.values().forEach(file -> file.survive(random));
    }

    /// Lets a process begin after a loss of power, with what the disk may have kept.
    public synchronized void crash(RandomGenerator random) {
        begin();
        // Some file systems keep changes of names in their order, some do not.
        if (random.nextBoolean()) {
            int kept = random.nextInt(unforcedNames.size() + 1);
            unforcedNames.subList(0, kept).forEach(each -> each.change().run());
        } else {
            unforcedNames.stream().filter(_ -> random.nextBoolean()).forEach(each -> each.change()
                    .run());
        }
        unforcedNames.clear();
        names.clear();
        names.putAll(durableNames);
        names.values().forEach(file -> file.losePower(random));
    }

    private void begin() {
        forcesLeft.set(Integer.MAX_VALUE);
        failing = false;
        lying = false;
        leftAlone = false;
        stopped = false;
    }

    /// Flips a bit in any file.
    public synchronized void rot(RandomGenerator random) {
        List<SimulatedFile> files = List.copyOf(names.values());
        if (!files.isEmpty()) {
            files.get(random.nextInt(files.size())).rot(random);
        }
    }

    /// Flips a bit in the last batch of the WAL.
    public synchronized void rotLastBatch(RandomGenerator random) {
        newestSegment().ifPresent(file -> file.rotLastBatch(random));
    }

    /// Zeroes a sector of any file, except in the last batch of the WAL, where that looks like a torn write.
    public synchronized void loseSector(RandomGenerator random) {
        List<SimulatedFile> files = List.copyOf(names.values());
        if (!files.isEmpty()) {
            SimulatedFile file = files.get(random.nextInt(files.size()));
            file.loseSector(random, newestSegment().filter(file::equals).isPresent());
        }
    }

    /// Another disk with what this one shows now.
    public synchronized SimulatedDisk copy() {
        return copy(new Observer() {});
    }

    /// The same, with an observer of its own.
    public synchronized SimulatedDisk copy(Observer ofCopy) {
        SimulatedDisk copy = new SimulatedDisk(ofCopy);
        names.forEach((path, file) -> copy.names.put(path, file.copyTo(copy)));
        copy.durableNames.putAll(copy.names);
        return copy;
    }

    /// Removes all files, durably.
    public synchronized void clear() {
        names.clear();
        durableNames.clear();
        unforcedNames.clear();
    }

    private Optional<SimulatedFile> newestSegment() {
        return names.keySet().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .max(Comparator.naturalOrder())
                .map(names::get);
    }

    /// The file of that name, to spoil it.
    synchronized SimulatedFile file(Path path) {
        return Objects.requireNonNull(names.get(path));
    }

    @Override
    public synchronized List<String> list(Path directory) {
        return names.keySet().stream()
                .filter(file -> directory.equals(file.getParent()))
                .map(file -> file.getFileName().toString())
                .toList();
    }

    @Override
    public long usableSpace(Path directory) {
        return Long.MAX_VALUE;
    }

    @Override
    public synchronized OpenFile open(Path file) throws IOException {
        SimulatedFile found = names.get(file);
        if (found == null) {
            throw new NoSuchFileException(file.toString());
        }
        return found;
    }

    @Override
    public synchronized OpenFile create(Path file, long size) throws IOException {
        SimulatedFile made = new SimulatedFile(this, (int) size);
        if (!takes()) {
            return made;
        }
        names.put(file, made);
        change(file, () -> durableNames.put(file, made));
        return made;
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        if (!takes()) {
            return;
        }
        SimulatedFile moved = Objects.requireNonNull(names.remove(from));
        names.put(to, moved);
        change(to, () -> {
            durableNames.remove(from);
            durableNames.put(to, moved);
        });
    }

    @Override
    public synchronized void delete(Path file) throws IOException {
        if (!takes()) {
            return;
        }
        names.remove(file);
        change(file, () -> durableNames.remove(file));
    }

    @Override
    public synchronized void forceDirectory(Path directory) throws IOException {
        if (!takesForce()) {
            return;
        }
        List<Renaming> forced = unforcedNames.stream()
                .filter(each -> each.directory().equals(directory))
                .toList();
        forced.forEach(each -> each.change().run());
        unforcedNames.removeAll(forced);
    }

    // At once, so that a run can be repeated.
    @Override
    public void inBackground(Runnable task) {
        task.run();
    }

    private void change(Path file, Runnable change) {
        unforcedNames.add(new Renaming(Objects.requireNonNull(file.getParent()), change));
    }

    /// Asked before anything is forced.
    ///
    /// @return false when nothing shall happen
    /// @throws FailedForce when that shall fail
    boolean takesForce() throws IOException {
        observer.forcing();
        if (!leftAlone && forcesLeft.decrementAndGet() < 0 && !stopped) {
            stopped = true;
            if (failing) {
                throw new FailedForce();
            }
        }
        return takes();
    }

    /// Whether the process that uses the disk has been killed, even if it has not noticed.
    public boolean isStopped() {
        return stopped;
    }

    /// Asked before anything is changed.
    ///
    /// @return false when nothing shall happen
    boolean takes() throws IOException {
        if (stopped && !leftAlone) {
            throw new IOException("the process has ended");
        }
        return !leftAlone;
    }

    /// Whether a file that is forced does not become durable.
    boolean isLying() {
        return lying;
    }

    Observer observer() {
        return observer;
    }
}
