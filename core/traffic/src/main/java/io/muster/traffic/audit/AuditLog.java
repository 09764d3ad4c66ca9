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
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's audit log: a bounded queue, and the thread that writes it. Lines that do not fit into the queue or
/// cannot be written are counted, and a line reports their number as soon as possible.
public final class AuditLog implements Audit, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int QUEUE_BYTES = 12 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    // Lines gather for this long, so that the thread is not woken for each.
    private static final Duration GATHERING = Duration.ofMillis(10);
    private static final Duration FAILURE_PAUSE = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration HUNG = Duration.ofSeconds(5);
    private static final Duration LOSS_REPORTED = Duration.ofHours(1);

    private record Queued(Instant time, AuditEvent event, int bytes) {}

    private final AuditSettings settings;
    private final String member;
    private final String memberId;
    private final InstantSource clock;
    private final AuditFile file;
    private final Thread writer;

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

    private AuditLog(AuditSettings settings, String member, long memberId, InstantSource clock) {
        this.settings = settings;
        this.member = member;
        this.memberId = Long.toHexString(memberId);
        this.clock = clock;
        this.file = new AuditFile(settings, clock);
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

    @Override
    public void record(AuditEvent event) {
        boolean denied = event.result() == AuditResult.DENIED;
        if (event.isRead() && !denied && !settings.reads()) {
            return;
        }
        int bytes = event.bytes();
        // A flood of reads or denied requests must leave room for changes.
        int room = event.isRead() || denied ? QUEUE_BYTES / 2 : QUEUE_BYTES;
        synchronized (this) {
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
            record(new AuditEvent("", AuditLine.STOP, false));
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
                List<Queued> batch;
                synchronized (this) {
                    awaitWork();
                    batch = queue;
                    queue = new ArrayList<>();
                    last = closed;
                }
                write(batch);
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

    private synchronized void awaitWork() throws InterruptedException {
        while (queue.isEmpty() && !closed) {
            wait(unmarked > 0 ? RETRY.toMillis() : 0);
            if (unmarked > 0) {
                return;
            }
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
        int count = 0;
        while (count < lines.size() && text.size() < limit) {
            Queued next = lines.get(count++);
            text.writeBytes(AuditJson.write(next.event().line(next.time(), member, memberId, written.get() + count)));
            text.write('\n');
        }
        if (count == 0) {
            return 0;
        }
        ByteBuffer bytes = ByteBuffer.wrap(text.toByteArray());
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
        written.addAndGet(count);
        return count;
    }
}
