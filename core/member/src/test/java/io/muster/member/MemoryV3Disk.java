package io.muster.member;

import io.muster.member.v3.V3Disk;
import io.muster.mvcc.backend.BackendDirectory;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.backend.MemoryDirectory;
import java.nio.file.Path;

/// One member's v3 store in memory. It outlives the member, as a disk does.
public final class MemoryV3Disk implements V3Disk {
    private final MemoryDirectory directory = new MemoryDirectory();
    private volatile boolean opened;

    public MemoryDirectory directory() {
        return directory;
    }

    @Override
    public boolean exists(Path path) {
        return opened;
    }

    @Override
    public BackendDirectory open(Path path) {
        opened = true;
        directory.current().meet(MemoryBackend.Damage.STARTS);
        return directory;
    }
}
