package io.muster.member.health;

import java.util.OptionalLong;

/// A store's digests after the most recent log entries. Members are rarely at the same entry under writes, so one
/// that is ahead looks up the digest that it had. May be used from any thread.
public final class DigestLog {
    static final int CAPACITY = 4096;

    private final long[] indexes = new long[CAPACITY];
    private final long[] digests = new long[CAPACITY];
    private int next;
    private int size;

    /// Records the digest after an entry. Entries that change nothing may be skipped.
    public synchronized void record(long raftIndex, long digest) {
        if (raftIndex < lastIndex()) {
            return;
        }
        if (size == 0 || raftIndex > lastIndex()) {
            next = (next + 1) % CAPACITY;
            size = Math.min(size + 1, CAPACITY);
        }
        indexes[slot(1)] = raftIndex;
        digests[slot(1)] = digest;
    }

    /// Forgets all digests, because a snapshot replaces the store.
    public synchronized void clear() {
        size = 0;
    }

    /// The last recorded entry; 0 when there is none.
    public synchronized long lastIndex() {
        return size == 0 ? 0 : indexes[slot(1)];
    }

    /// The digest after an entry; empty when that is forgotten or not applied yet.
    synchronized OptionalLong at(long raftIndex) {
        if (size == 0 || raftIndex > lastIndex() || raftIndex < indexes[slot(size)]) {
            return OptionalLong.empty();
        }
        int age = 1;
        while (indexes[slot(age)] > raftIndex) {
            age++;
        }
        return OptionalLong.of(digests[slot(age)]);
    }

    private int slot(int age) {
        return Math.floorMod(next - age, CAPACITY);
    }
}
