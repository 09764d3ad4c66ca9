package io.muster.fleet.store;

import io.muster.fleet.plan.Machine;

/// What a daemon publishes about its machine.
///
/// @param instance tells the daemons of two machines with one ID apart; empty in the registrations of fleet 1.0.0 and
///     of releases before 0.3.0
public record Registration(Machine machine, boolean engineDisabled, String instance) {
    /// A registration as it is stored.
    ///
    /// @param value its whole text
    /// @param index rises with each renewal
    /// @param expires whether it has a TTL
    public record Stored(String value, String ip, String instance, long index, boolean expires) {
        public boolean is(Registration registration) {
            return value.equals(StoredJson.machine(registration));
        }
    }
}
