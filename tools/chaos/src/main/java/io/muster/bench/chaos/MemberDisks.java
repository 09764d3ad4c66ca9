package io.muster.bench.chaos;

import io.muster.bench.Directories;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The volumes of a member: one for everything, or a second one for its WAL.
record MemberDisks(Volume data, Volume wal) implements AutoCloseable {
    static final List<String> NAMES = List.of("volume", "wal-volume");

    static MemberDisks open(Path directory, boolean separateWal) {
        Volume data = Volume.open(directory.resolve(NAMES.getFirst()));
        return new MemberDisks(data, separateWal ? Volume.open(directory.resolve(NAMES.getLast())) : data);
    }

    List<Volume> all() {
        return Stream.of(data, wal).distinct().toList();
    }

    Path dataDir() {
        return data.directory();
    }

    /// The directory with the segments.
    Path walDir() {
        return wal.equals(data) ? dataDir().resolve("member/wal") : wal.directory();
    }

    /// The flags that name its directories, for the server and for `etcdctl`.
    List<String> flags() {
        String dataDir = "--data-dir=" + dataDir();
        return wal.equals(data) ? List.of(dataDir) : List.of(dataDir, "--wal-dir=" + walDir());
    }

    /// Deletes the data of the stopped member.
    void erase() {
        all().forEach(volume -> Directories.delete(volume.directory()));
    }

    @Override
    public void close() {
        all().forEach(Volume::close);
    }
}
