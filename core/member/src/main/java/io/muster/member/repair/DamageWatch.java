package io.muster.member.repair;

import io.muster.common.os.Reason;
import io.muster.member.v3.V3Damage;
import io.muster.storage.DamageMark;
import io.muster.storage.DamagedData;
import io.muster.storage.Halt;
import io.muster.storage.Storage;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a running member knows of damage in its files, also from before its start. May be used from any thread.
public final class DamageWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DamageWatch.class);

    private final Storage storage;
    private final boolean repairs;
    private final CompletableFuture<RepairNeed> need = new CompletableFuture<>();

    private volatile String finding;
    private volatile boolean saved;
    private volatile long reports;

    /// Reads what earlier processes have found.
    ///
    /// @param repairs whether the member's owner stops and repairs it when [#need] completes
    public DamageWatch(Storage storage, boolean repairs) {
        this.storage = storage;
        this.repairs = repairs;
        try {
            this.finding = storage.damage().mark().map(DamageMark::finding).orElse("");
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read " + Reason.of(e), e);
        }
        this.saved = !finding.isEmpty();
        if (saved) {
            LOG.error("an earlier check found damage: {}", finding);
        }
    }

    /// The file and what is wrong with it; empty when no damage is known.
    public String finding() {
        return finding;
    }

    /// Completes when the member must be closed for a repair.
    public CompletableFuture<RepairNeed> need() {
        return need;
    }

    /// Records damage that does not keep the member from running.
    public synchronized void found(DamagedData damage) {
        reports++;
        if (finding.isEmpty()) {
            finding = damage.finding();
            LOG.error("{}; {}", finding, RepairAdvice.WHILE_RUNNING);
        }
        if (!saved) {
            try {
                storage.damage()
                        .save(new DamageMark(
                                DamageMark.Stage.FOUND, finding, storage.log().vote()));
                saved = true;
            } catch (IOException e) {
                LOG.warn("cannot record the damage in the data directory: {}", Reason.of(e));
            }
        }
    }

    /// A halt that leaves the process running if damage is the cause and a repair may follow.
    public Halt guard(Halt process) {
        return new Halt() {
            @Override
            public void halt(String line) {
                process.halt(line);
            }

            @Override
            public void halt(String line, Throwable fault) {
                // Without memory, no further class could be loaded.
                Optional<DamagedData> damage = fault instanceof Error ? Optional.empty() : V3Damage.behind(fault);
                damage.ifPresent(DamageWatch.this::found);
                if (damage.isPresent() && isRepairable()) {
                    need.complete(RepairNeed.of(damage.get()));
                } else {
                    process.halt(line);
                }
            }
        };
    }

    /// A member whose directory is gone or cannot be written would fail in the middle of a repair.
    boolean isRepairable() {
        return repairs && saved;
    }

    /// How often damage has been reported.
    long reports() {
        return reports;
    }

    /// Forgets the damage after a complete check has found none, because the file was restored or is no longer needed.
    ///
    /// @param reportsBefore the value of [#reports] when that check began
    synchronized void confirmSound(long reportsBefore) throws IOException {
        if (reports == reportsBefore && !finding.isEmpty() && !need.isDone()) {
            storage.damage().clearMark();
            saved = false;
            finding = "";
            LOG.info("this member's files are sound again");
        }
    }
}
