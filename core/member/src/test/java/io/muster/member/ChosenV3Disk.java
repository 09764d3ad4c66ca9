package io.muster.member;

import io.muster.member.v3.V3Disk;
import io.muster.mvcc.backend.BackendDirectory;
import java.nio.file.Path;
import java.util.function.Supplier;

/// Lets a test choose the disk of a running member, until that uses v3.
record ChosenV3Disk(Supplier<V3Disk> choice) implements V3Disk {
    @Override
    public boolean exists(Path directory) {
        return choice.get().exists(directory);
    }

    @Override
    public BackendDirectory open(Path directory) {
        return choice.get().open(directory);
    }
}
