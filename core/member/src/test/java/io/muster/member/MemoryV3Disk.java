package io.muster.member;

import io.muster.member.v3.V3Disk;
import io.muster.mvcc.backend.BackendDirectory;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.backend.MemoryDirectory;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// One member's v3 store in memory. It outlives the member, as a disk does.
public final class MemoryV3Disk implements V3Disk {
    private final MemoryDirectory directory = new MemoryDirectory();
    private volatile boolean opened;

    public MemoryDirectory directory() {
        return directory;
    }

    /// Another disk with the present rows.
    public MemoryV3Disk copy() {
        MemoryV3Disk copy = new MemoryV3Disk();
        copy.opened = opened;
        List<Mutation> rows = new ArrayList<>();
        for (Table table : Table.values()) {
            try (Cursor cursor = directory.current().scan(table, new byte[0], null)) {
                while (cursor.next()) {
                    rows.add(new Mutation(table, cursor.key(), cursor.value()));
                }
            }
        }
        copy.directory.current().write(rows);
        copy.directory.current().flush();
        return copy;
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
