package io.muster.storage;

import java.io.IOException;
import java.util.Optional;

/// The place of a member's [DamageMark] and of its damaged files. Each change is durable when its method returns.
public interface DamageFiles {
    Optional<DamageMark> mark() throws IOException;

    void save(DamageMark mark) throws IOException;

    void clearMark() throws IOException;

    /// Whether a repair has set files aside that still exist.
    boolean hasOld();

    /// Deletes the files that an earlier repair has set aside.
    void deleteOld() throws IOException;

    /// Moves the WAL, the snapshots and the v3 store out of the way. After a crash, another call moves the rest.
    void setAside() throws IOException;
}
