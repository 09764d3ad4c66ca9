package io.muster.mvcc;

import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;

/// The changed rows of one log entry. Those of the current command can be discarded.
final class EntryChanges {
    // A command that has needed one part continues in smaller ones, which the garbage collector need not promote.
    private static final int LATER_PARTS = 16;

    private final UndoLog undo;
    private final long maxBytes;
    private final Overlay kept;
    private final Overlay command;

    /// The number of parts before the current command's first one; -1 while it has none.
    private int savepoint = -1;

    private long addedLeaseBytes;

    EntryChanges(TableReader tables, UndoLog undo, long maxBytes) {
        this.undo = undo;
        this.maxBytes = maxBytes;
        this.kept = new Overlay(tables);
        this.command = new Overlay(kept);
    }

    /// What the current command reads and changes.
    Overlay tables() {
        return command;
    }

    /// Moves the changes to the backend if they take too much heap. No cursor may be open.
    void spill() {
        if (kept.bytes() + command.bytes() <= (savepoint < 0 ? maxBytes : maxBytes / LATER_PARTS)) {
            return;
        }
        if (kept.bytes() > 0) {
            undo.writePart(kept);
        }
        if (savepoint < 0) {
            savepoint = undo.parts();
        }
        addedLeaseBytes += command.growth(Table.LEASES);
        undo.writePart(command);
    }

    /// Ends a command that succeeded, and returns by how much it grew `LEASES`.
    long keep() {
        long added = addedLeaseBytes + command.growth(Table.LEASES);
        command.moveTo(kept);
        addedLeaseBytes = 0;
        savepoint = -1;
        return added;
    }

    /// Ends a command that failed.
    void discard() {
        command.clear();
        if (savepoint >= 0) {
            undo.rollBack(savepoint);
        }
        addedLeaseBytes = 0;
        savepoint = -1;
    }

    void commit(Mutation last) {
        kept.add(last);
        undo.commit(kept.mutations());
    }
}
