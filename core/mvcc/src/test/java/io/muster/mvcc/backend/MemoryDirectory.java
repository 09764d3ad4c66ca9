package io.muster.mvcc.backend;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A directory of [MemoryBackend]s. It stands for the disk, so it outlives a member: use it again after [#close] or
/// [#crash].
public final class MemoryDirectory implements BackendDirectory {
    private MemoryBackend current = new MemoryBackend();
    private @Nullable MemoryBackend staged;
    private MemoryCheckpoints.@Nullable Incoming incoming;
    private boolean full;

    @Override
    public synchronized MemoryBackend current() {
        return current;
    }

    @Override
    public synchronized Staging stage() {
        dropStaged();
        MemoryBackend backend = new MemoryBackend();
        backend.diskFull(full);
        staged = backend;
        return new Staging() {
            @Override
            public Backend backend() {
                return backend;
            }

            @Override
            public void commit() {
                promote(backend);
            }

            @Override
            public void close() {
                abandon(backend);
            }
        };
    }

    @Override
    public synchronized Checkpoint checkpoint() {
        current.flush();
        return MemoryCheckpoints.of(current);
    }

    @Override
    public synchronized IncomingCheckpoint receive(long appliedIndex, long id) {
        if (incoming == null || !incoming.resumes(appliedIndex, id)) {
            incoming = new MemoryCheckpoints.Incoming(appliedIndex, id);
            incoming.diskFull(full);
        }
        return incoming;
    }

    @Override
    public synchronized boolean hasReceived(long appliedIndex) {
        return incoming != null && incoming.isAccepted(appliedIndex);
    }

    @Override
    public synchronized Backend install(long appliedIndex) {
        if (incoming == null || !incoming.isAccepted(appliedIndex)) {
            throw new IllegalStateException("no checkpoint was received for entry " + appliedIndex);
        }
        restart(incoming.open());
        incoming = null;
        return current;
    }

    @Override
    public synchronized void discardIncoming() {
        incoming = null;
    }

    @Override
    public synchronized void discard() {
        incoming = null;
        restart(new MemoryBackend());
    }

    /// Unflushed writes are lost, because a backend does not promise more.
    @Override
    public void close() {
        crash();
    }

    /// Loses the staged backend and all unflushed writes.
    public synchronized void crash() {
        restart(current.crash());
    }

    /// Loses the staged backend, and a random suffix of the unflushed writes and of an incomplete checkpoint.
    public synchronized void crash(RandomGenerator random) {
        if (incoming != null) {
            incoming.crash(random);
        }
        restart(current.crash(random.nextInt(current.unflushedWrites() + 1)));
    }

    /// See [MemoryBackend#diskFull]. It lasts through crashes.
    public synchronized void diskFull(boolean full) {
        this.full = full;
        current.diskFull(full);
        if (staged != null) {
            staged.diskFull(full);
        }
        if (incoming != null) {
            incoming.diskFull(full);
        }
    }

    private synchronized void promote(MemoryBackend backend) {
        if (!backend.equals(staged)) {
            throw new IllegalStateException("the staged v3 store is closed");
        }
        backend.flush();
        staged = null;
        restart(backend);
    }

    private synchronized void abandon(MemoryBackend backend) {
        if (backend.equals(staged)) {
            dropStaged();
        }
    }

    private void restart(MemoryBackend next) {
        dropStaged();
        current.close();
        current = next;
        current.diskFull(full);
    }

    private void dropStaged() {
        if (staged != null) {
            staged.close();
            staged = null;
        }
    }
}
