package io.muster.traffic.audit;

import io.muster.common.os.Reason;
import io.muster.keyspace.wire.Diagnosis.Problem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's audit log: a bounded queue, and the thread that writes it. Lines that do not fit into the queue or
/// cannot be written are counted, and a line reports their number as soon as possible. Requests without effect
/// take no room in the queue: [RefusalCounts] bounds their lines.
public final class AuditLog implements Audit, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int QUEUE_BYTES = 12 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    // Lines gather for this long, so that the thread is not woken for each.
    private static final Duration GATHERING = Duration.ofMillis(10);
    private static final Duration FAILURE_PAUSE = Duration.ofMillis(200);
    private static final Duration IDLE = Duration.ofMillis(500);
    private static final Duration HUNG = Duration.ofSeconds(5);
    private static final Duration LOSS_REPORTED = Duration.ofHours(1);

    private record Queued(Instant time, AuditEvent event, int bytes) {}

    private final AuditSettings settings;
    private final String member;
    private final String memberId;
    private final InstantSource clock;
    private final AuditFile file;
    private final Thread writer;
    private final String run = Long.toHexString(new SplittableRandom().nextLong());
    private final RefusalCounts refusals = new RefusalCounts();
    private final RevocationLines revocations = new RevocationLines();
    private final ClusterLines cluster;

    // Guarded by this.
    private List<Queued> queue = new ArrayList<>();
    private long queuedBytes;
    private boolean closed;
    private long lost;
    private long unmarked;
    private Instant firstUnmarked = Instant.EPOCH;
    private Instant lastLoss = Instant.EPOCH;

    // Only the writer changes these.
    private final AtomicLong written = new AtomicLong();
    private volatile @Nullable String failure;
    private volatile @Nullable Instant writingSince;
    private long counted;
    private long membersListedIn;
    private boolean fileHasLastingLines;

    private AuditLog(AuditSettings settings, String member, long memberId, InstantSource clock) {
        this.settings = settings;
        this.member = member;
        this.memberId = Long.toHexString(memberId);
        this.clock = clock;
        this.file = new AuditFile(settings, clock);
        this.cluster = new ClusterLines(memberId, clock.instant(), this);
        this.writer = Thread.ofPlatform().name("audit log").daemon().unstarted(this::run);
    }

    /// Starts to write, without waiting for the file. Call [AuditFile#check] first.
    public static AuditLog start(AuditSettings settings, String member, long memberId, InstantSource clock) {
        AuditLog log = new AuditLog(settings, member, memberId, clock);
        log.record(new AuditEvent("", AuditLine.START, false));
        log.writer.start();
        return log;
    }

    @Override
    public boolean logsReads() {
        return settings.reads();
    }

    public ClusterLines cluster() {
        return cluster;
    }

    @Override
    public void expectRevocation(AuditEvent request, long lease) {
        revocations.expect(request.revokes(lease));
    }

    @Override
    public void record(AuditEvent event) {
        if (event.revokedLease().isEmpty()) {
            admit(event);
        } else {
            revocations.pass(event, this::admit);
        }
    }

    private void admit(AuditEvent event) {
        if (event.isRead() && event.result() != AuditResult.DENIED && !settings.reads()) {
            return;
        }
        if (!event.hadNoEffect()) {
            // A flood of reads must leave room for changes.
            enqueue(event, event.bytes(), event.isRead() ? QUEUE_BYTES / 2 : QUEUE_BYTES);
        } else if (!refusals.counts(event, now())) {
            enqueue(AuditEvent.counting(event.kind(), null).count(event), 0, QUEUE_BYTES);
        }
    }

    private synchronized void enqueue(AuditEvent event, int bytes, int room) {
        Instant now = now();
        if (closed || queuedBytes + bytes > room) {
            lose(1, now, now);
            return;
        }
        queuedBytes += bytes;
        queue.add(new Queued(now, event, bytes));
        if (queue.size() == 1) {
            notifyAll();
        }
    }

    public long writtenLines() {
        return written.get();
    }

    public synchronized long lostLines() {
        return lost;
    }

    /// What `doctor` reports: a file that cannot be written, and recent losses.
    public synchronized List<Problem> conditions() {
        Instant now = now();
        Instant since = writingSince;
        String fault = since != null && since.plus(HUNG).isBefore(now) ? "a write has not returned" : failure;
        String subject = "the audit log " + settings.file();
        if (fault != null) {
            return warning(
                    subject + " cannot be written, and has lost " + lost + " lines: " + fault,
                    "free space on its disk or repair it, or lower --audit-log-max-bytes; requests are still served");
        }
        return lost > 0 && lastLoss.plus(LOSS_REPORTED).isAfter(now)
                ? warning(
                        subject + " has lost " + lost + " lines, the last at " + lastLoss,
                        "if that repeats, give it a larger or faster disk; etcdctl audit lists the gaps, and this"
                                + " warning ends after an hour")
                : List.of();
    }

    /// Writes what is queued, unless the disk hangs.
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        // A stop may come with an interrupt, which must not cost the last lines.
        boolean interrupted = Thread.interrupted();
        try {
            if (!writer.join(HUNG)) {
                LOG.warn("the audit log {} lacks its last lines, because a write has not returned", settings.file());
            }
        } catch (InterruptedException _) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<Problem> warning(String problem, String remedy) {
        return List.of(new Problem(false, "audit", "", problem, remedy));
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MICROS);
    }

    private synchronized void lose(long lines, Instant first, Instant last) {
        if (unmarked == 0 || first.isBefore(firstUnmarked)) {
            firstUnmarked = first;
        }
        if (last.isAfter(lastLoss)) {
            lastLoss = last;
        }
        lost += lines;
        unmarked += lines;
    }

    private void run() {
        try {
            for (boolean last = false; !last; ) {
                last = awaitWork();
                // Each file lists the members, unless it has only lines that may be removed.
                List<AuditEvent> members =
                        cluster.members(failure == null && fileHasLastingLines && membersListedIn != file.starts());
                List<Queued> batch = take(members, last);
                long starts = file.starts();
                write(batch);
                membersListedIn = members.isEmpty() ? membersListedIn : failure == null ? starts : -1;
                long bytes = batch.stream().mapToLong(Queued::bytes).sum();
                synchronized (this) {
                    queuedBytes -= bytes;
                }
                if (!last) {
                    Thread.sleep(failure == null ? GATHERING : FAILURE_PAUSE);
                }
            }
            file.close();
        } catch (IOException | InterruptedException | RuntimeException e) {
            failure = "its thread has ended with " + e.getClass().getSimpleName();
            LOG.error("the audit log {} has stopped", settings.file(), e);
        }
    }

    /// True once the log is closed. Counts, losses and members need a look without new lines too.
    @SuppressWarnings("WaitNotInLoop")
    private synchronized boolean awaitWork() throws InterruptedException {
        if (queue.isEmpty() && !closed) {
            wait(IDLE.toMillis());
        }
        return closed;
    }

    private List<Queued> take(List<AuditEvent> members, boolean last) {
        List<AuditEvent> own = new ArrayList<>(members);
        own.addAll(refusals.takeDue(now(), last));
        if (last) {
            own.add(cluster.stop());
        }
        synchronized (this) {
            List<Queued> batch = queue;
            queue = new ArrayList<>();
            own.forEach(event -> batch.add(new Queued(now(), event, 0)));
            return batch;
        }
    }

    private void write(List<Queued> batch) {
        int done = 0;
        if (markLosses(batch.isEmpty() ? now() : batch.getFirst().time())) {
            do {
                done += writeChunk(batch.subList(done, batch.size()));
            } while (done < batch.size() && failure == null);
        }
        if (done < batch.size()) {
            lose(batch.size() - done, batch.get(done).time(), batch.getLast().time());
        }
    }

    /// False if the file still fails.
    private boolean markLosses(Instant time) {
        long lines;
        AuditEvent mark = new AuditEvent("", AuditLine.LOST, false);
        synchronized (this) {
            lines = unmarked;
            if (lines == 0) {
                return true;
            }
            mark.detail("lines", Long.toString(lines))
                    .detail("from", firstUnmarked.toString())
                    .detail("to", lastLoss.toString());
        }
        if (writeChunk(List.of(new Queued(time, mark, 0))) == 0) {
            return false;
        }
        synchronized (this) {
            unmarked -= lines;
        }
        return true;
    }

    /// Writes the first lines, and returns how many have reached the file whole.
    private int writeChunk(List<Queued> lines) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        long limit = Math.min(CHUNK_BYTES, file.maxFileBytes() / 4);
        var source = new AuditEvent.Source(member, memberId, run, cluster.history());
        int count = 0;
        long withCount = counted;
        while (count < lines.size() && text.size() < limit) {
            Queued next = lines.get(count++);
            withCount += next.event().isCounted() ? 1 : 0;
            text.writeBytes(AuditJson.write(next.event().line(next.time(), source, written.get() + count, withCount)));
            text.write('\n');
        }
        if (count == 0) {
            return 0;
        }
        ByteBuffer bytes = ByteBuffer.wrap(text.toByteArray());
        long starts = file.starts();
        writingSince = now();
        try {
            file.append(bytes);
            if (failure != null) {
                LOG.info("the audit log {} is written again", settings.file());
            }
            failure = null;
        } catch (IOException e) {
            if (failure == null) {
                LOG.warn("cannot write the audit log {}, so its lines are lost: {}", settings.file(), Reason.of(e));
            }
            failure = Reason.of(e);
            count = 0;
            for (int i = 0; i < bytes.position(); i++) {
                count += bytes.get(i) == '\n' ? 1 : 0;
            }
        } finally {
            writingSince = null;
        }
        long removable = lines.stream()
                .limit(count)
                .filter(line -> line.event().isCounted())
                .count();
        counted += removable;
        fileHasLastingLines = removable < count || (fileHasLastingLines && starts == file.starts());
        written.addAndGet(count);
        return count;
    }
}
