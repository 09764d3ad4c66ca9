package io.muster.member.v3;

import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.storage.DamagedData;
import io.muster.storage.DamagedSnapshot;
import java.util.Optional;

/// Translates damage in the v3 store into the terms of the other files.
public final class V3Damage {
    private V3Damage() {}

    public static DamagedData of(DamagedStoreException damage) {
        String finding = damage.finding();
        return new DamagedData(finding, String.valueOf(damage.getMessage()).substring(finding.length()), damage);
    }

    /// The damage in any of a member's files that has caused a fault.
    public static Optional<DamagedData> behind(Throwable fault) {
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedData damage) {
                return Optional.of(damage);
            }
            if (cause instanceof DamagedSnapshot damage) {
                return Optional.of(new DamagedData(String.valueOf(damage.getMessage()), "", damage));
            }
        }
        return DamagedStoreException.behind(fault).map(V3Damage::of);
    }
}
