package io.muster.common.secret;

import io.muster.common.os.DurableFile;
import io.muster.common.os.Reason;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The secrets that a server has dropped, which it refuses if its secret file has them again.
///
/// A change of the file drops the secrets that it removes once it is settled: at once if the signing secret stays,
/// and otherwise when the cluster has accepted the new content. So a wrong file that is corrected drops nothing.
///
/// The record is in the data directory, which a pod has too, and in `FILE.dropped`, which outlasts the data.
/// `FILE.current` keeps the secrets in use for a start with an old file. May be used from any thread.
public final class SecretHistory {
    private static final String RECORD = "secret-history";
    private static final String DROPPED = ".dropped";
    private static final String CURRENT = ".current";
    private static final int MAX_DROPPED = 1024;

    private final Path file;
    private final Path record;
    // Not this, so that a handshake never waits for an fsync.
    private final Object writing = new Object();

    // Guarded by this.
    private final SequencedSet<String> dropped = new LinkedHashSet<>();
    private List<String> settled = List.of();
    private @Nullable SecretRing inUse;
    private boolean unsettled;
    private boolean refusing;
    private @Nullable SecretRecord saved;

    // Guarded by writing.
    private List<String> copiedDrops = List.of();
    private @Nullable SecretRing copiedRing;

    /// Reads nothing yet.
    SecretHistory(Path file, Path dataDir) {
        this.file = file;
        this.record = dataDir.resolve(RECORD);
    }

    /// Whether the file has a dropped secret, so that other secrets are in use.
    public synchronized boolean isRefusing() {
        return refusing;
    }

    /// The secrets in use, if they wait for [#confirm].
    public synchronized Optional<SecretRing> unsettled() {
        return unsettled ? Optional.ofNullable(inUse) : Optional.empty();
    }

    /// Notes that the cluster works with these secrets. It has no effect if others are in use by now.
    public synchronized void confirm(SecretRing accepted) {
        if (unsettled && accepted.equals(inUse)) {
            settle(accepted);
        }
    }

    /// Stores what has changed.
    ///
    /// @throws IOException if the data directory's record cannot be written
    public void save() throws IOException {
        synchronized (writing) {
            SecretRecord now;
            SecretRing ring;
            boolean changed;
            synchronized (this) {
                now = new SecretRecord(settled, List.copyOf(dropped));
                ring = inUse;
                changed = !now.equals(saved);
            }
            if (ring == null) {
                return;
            }
            if (!now.dropped().equals(copiedDrops) || !ring.equals(copiedRing)) {
                copyBesideFile(now.dropped(), ring);
                copiedDrops = now.dropped();
                copiedRing = ring;
            }
            if (changed) {
                DurableFile.write(record, now.text(), DurableFile.OWNER_ONLY);
                synchronized (this) {
                    saved = now;
                }
            }
        }
    }

    /// Chooses the secrets to use for a content of the file. It writes nothing.
    ///
    /// @param forced the fingerprints of the lines that the operator has marked
    /// @throws UnusableTls at a start, if only dropped secrets are at hand
    synchronized SecretRing admit(SecretRing offered, Set<String> forced) throws UnusableTls {
        if (saved == null) {
            restore();
        }
        sibling(DROPPED).flatMap(SecretRecord::read).ifPresent(shared -> shared.dropped()
                .forEach(this::drop));
        for (String fingerprint : forced) {
            if (dropped.remove(fingerprint)) {
                LoggerFactory.getLogger(SecretHistory.class)
                        .warn("trusting the dropped cluster secret {} again, as {} demands", fingerprint, file);
            }
        }
        List<String> returned =
                offered.fingerprints().stream().filter(dropped::contains).toList();
        refusing = !returned.isEmpty();
        if (!refusing) {
            return use(offered);
        }
        String problem =
                file + " has the cluster secret " + String.join(" and ", returned) + ", which a rotation has dropped";
        String remedy = "put the current secret there, or add \"# force\" to the line to trust this one again";
        SecretRing kept = inUse != null
                ? inUse
                : use(substitute(offered).orElseThrow(() -> new UnusableTls(problem + "; " + remedy)));
        LoggerFactory.getLogger(SecretHistory.class).error("{}, so {} stays in use; {}", problem, kept, remedy);
        return kept;
    }

    synchronized boolean hasDropped(String fingerprint) {
        return dropped.contains(fingerprint);
    }

    /// Notes the end of an online rotation, which needs no confirmation.
    synchronized void ended(String removed) {
        drop(removed);
        if (inUse != null) {
            settle(inUse);
        }
    }

    private void restore() {
        Optional<SecretRecord> stored = SecretRecord.read(record);
        saved = stored.orElse(SecretRecord.NONE);
        settled = saved.settled();
        saved.dropped().forEach(this::drop);
        // Release 0.3.0 recorded only its latest online rotation.
        if (stored.isEmpty()) {
            RotationFile.marker(file).ifPresent(last -> {
                if (last.stage() == Stage.FINISHED || last.stage() == Stage.ABORTED) {
                    drop(last.stage() == Stage.FINISHED ? last.from() : last.to());
                }
            });
        }
    }

    private SecretRing use(SecretRing ring) {
        inUse = ring;
        unsettled = true;
        if (!settled.isEmpty() && ring.fingerprints().contains(settled.getFirst())) {
            settle(ring);
        }
        return ring;
    }

    private void settle(SecretRing ring) {
        List<String> now = new ArrayList<>(ring.fingerprints());
        settled.stream().filter(former -> !now.contains(former)).forEach(this::drop);
        // A server that loses the new secret during an online rotation must be able to fetch it again.
        RotationFile.marker(file)
                .filter(last -> last.underWay() && now.contains(last.from()))
                .ifPresent(last -> now.remove(last.to()));
        settled = List.copyOf(now);
        unsettled = false;
    }

    private void drop(String fingerprint) {
        if (dropped.add(fingerprint) && dropped.size() > MAX_DROPPED) {
            dropped.removeFirst();
        }
    }

    private Optional<SecretRing> substitute(SecretRing offered) {
        return sibling(CURRENT)
                .flatMap(SecretHistory::readCopy)
                .flatMap(this::withoutDropped)
                .or(() -> withoutDropped(offered));
    }

    private Optional<SecretRing> withoutDropped(SecretRing ring) {
        return Optional.of(ring.fingerprints().stream()
                        .filter(fingerprint -> !dropped.contains(fingerprint))
                        .flatMap(fingerprint -> ring.find(fingerprint).stream())
                        .toList())
                .filter(secrets -> !secrets.isEmpty())
                .map(SecretRing::new);
    }

    private static Optional<SecretRing> readCopy(Path copy) {
        try {
            return Optional.of(new SecretFile(copy).load());
        } catch (UnusableTls _) {
            return Optional.empty();
        }
    }

    // The data directory must never hold a secret, so a read-only directory, as in a pod, means no copy.
    private void copyBesideFile(List<String> drops, SecretRing ring) {
        Optional<Path> list = sibling(DROPPED);
        Optional<Path> copy = sibling(CURRENT);
        if (list.isEmpty() || copy.isEmpty() || (drops.isEmpty() && !Files.exists(list.get()))) {
            return;
        }
        try {
            DurableFile.write(copy.get(), ring.reveal(), DurableFile.OWNER_ONLY);
            DurableFile.write(list.get(), new SecretRecord(List.of(), drops).text(), "rw-r--r--");
        } catch (IOException e) {
            LoggerFactory.getLogger(SecretHistory.class)
                    .info(
                            "cannot keep a copy of the cluster secret in {}: {}; a start will fail if {} has only a dropped one",
                            copy.get(),
                            Reason.of(e),
                            file);
        }
    }

    private Optional<Path> sibling(String suffix) {
        try {
            return Files.isRegularFile(file) ? Optional.of(Path.of(file.toRealPath() + suffix)) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
