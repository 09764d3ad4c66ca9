package io.muster.member;

import io.muster.consensus.Outbox;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.Failure;
import io.muster.member.peer.FrameReceiver;
import io.muster.member.replica.AppliedState;
import io.muster.storage.BackupFile;
import io.muster.storage.LogRecord;
import io.muster.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A running member's state and WAL, for a reader that follows them on its own threads.
public final class CommittedLog implements AutoCloseable {
    private static final Duration STATE_TIMEOUT = Duration.ofMinutes(1);

    private final MemberParts parts;
    private final Scheduler scheduler;
    private final Storage.Pin pin;

    /// Uses the pin that the member has for its backup. Without one, it keeps up to `maxKeptBytes` of the log until it
    /// is closed.
    public CommittedLog(Member member, long maxKeptBytes) {
        this.parts = member.parts();
        this.scheduler = member.scheduler();
        this.pin = parts.storage.backupPin().orElseGet(() -> parts.storage.pin(firstIndex(), maxKeptBytes));
    }

    /// The state a moment from now.
    public AppliedState state() throws IOException, InterruptedException {
        CompletableFuture<AppliedState> asked = parts.state.askForState();
        if (scheduler.await(asked, STATE_TIMEOUT) && !asked.isCompletedExceptionally()) {
            return asked.join();
        }
        var _ = asked.thenAccept(AppliedState::close);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        throw new IOException("the member is still loading or applying its data");
    }

    /// The first entry that [#read] finds.
    public long firstIndex() {
        return parts.storage.log().firstKeptIndex();
    }

    /// Reads the entry `from`, and more while they fit `maxBytes`.
    ///
    /// @param through an entry that is applied
    public List<LogRecord.Entry> read(long from, long through, int maxBytes) throws IOException {
        return parts.storage.log().read(from, through, maxBytes);
    }

    /// Commits an entry that changes nothing. The result tells whether that succeeded.
    public CompletableFuture<Boolean> writeEmptyEntry() {
        return parts.keyspace
                .propose(new Command.Expire())
                .handle((outcome, fault) -> fault == null && !(outcome instanceof Failure));
    }

    /// The last applied entry after which a quorum had this member's data.
    public long confirmedIndex() {
        return parts.checks.confirmedIndex();
    }

    /// Passes on the frames from the backups of the other members, and returns the way to them.
    public Outbox connect(FrameReceiver receiver) {
        parts.backupFrames = receiver;
        return parts.links;
    }

    /// Lets the member prune the entries before this one.
    public void keepFrom(long index) {
        pin.advance(index);
    }

    public Optional<String> read(BackupFile file) throws IOException {
        return parts.storage.read(file);
    }

    public void save(BackupFile file, String text) throws IOException {
        parts.storage.save(file, text);
    }

    /// The directories whose disks the member needs.
    public List<Path> directories() {
        return List.of(parts.storage.log().directory(), parts.storage.v3().resolveSibling("."));
    }

    /// The free bytes that the member needs there.
    public long wantedBytes() {
        return parts.storage.wantedBytes();
    }

    @Override
    public void close() {
        if (parts.storage.backupPin().isEmpty()) {
            pin.close();
        }
    }
}
