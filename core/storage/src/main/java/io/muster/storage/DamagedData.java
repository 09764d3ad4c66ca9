package io.muster.storage;

import org.jspecify.annotations.Nullable;

/// A member's files have lost or changed data that was durable. Other members can replace it, unlike the causes of
/// other [UnusableDataDir] errors.
public final class DamagedData extends UnusableDataDir {
    private static final long serialVersionUID = 1L;

    private final String finding;
    private final boolean shortLog;

    /// Creates the error.
    ///
    /// @param finding the file and what is wrong with it
    /// @param remedy the rest of the message, with its leading punctuation
    public DamagedData(String finding, String remedy, @Nullable Throwable cause) {
        this(finding, remedy, cause, false);
    }

    private DamagedData(String finding, String remedy, @Nullable Throwable cause, boolean shortLog) {
        super(finding + remedy, cause);
        this.finding = finding;
        this.shortLog = shortLog;
    }

    /// Damage in the WAL or in a snapshot.
    ///
    /// @param restore what the operator could restore
    static DamagedData ofLog(String finding, String restore) {
        return new DamagedData(finding, "; restore " + restore + OR_REJOIN, null);
    }

    /// The same finding, as evidence that the WAL has lost its end.
    public DamagedData withShortLog() {
        return new DamagedData(finding, String.valueOf(getMessage()).substring(finding.length()), getCause(), true);
    }

    /// Whether another file has entries that the WAL lacks, although the WAL itself may look intact.
    public boolean hasShortLog() {
        return shortLog;
    }

    /// The file and what is wrong with it, without a remedy.
    public String finding() {
        return finding;
    }
}
