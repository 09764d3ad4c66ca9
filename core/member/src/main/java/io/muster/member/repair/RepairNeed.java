package io.muster.member.repair;

import io.muster.storage.DamagedData;

/// The reason for which a member stops, or does not start, until it is repaired.
///
/// @param finding the file and what is wrong with it
/// @param usable whether the member can run on its files if no repair is granted
/// @param shortLog see [DamagedData#hasShortLog]
public record RepairNeed(String finding, boolean usable, boolean shortLog) {
    /// The need of a member that cannot run.
    public static RepairNeed of(DamagedData damage) {
        return new RepairNeed(damage.finding(), false, damage.hasShortLog());
    }
}
