package io.muster.agent.machine;

import java.time.Duration;

/// The state of a unit, as `systemctl show` reports it.
///
/// @param load `loaded`, `not-found`, `masked`, `bad-setting` or `error`
/// @param active `active`, `activating`, `inactive`, `failed` and others
/// @param sub `running`, `exited`, `auto-restart` and others
/// @param result of its last run, such as `success` or `exit-code`
/// @param restarts how often systemd has restarted it since it was last started on request
/// @param activeFor the time since it last became active
/// @param statusText what its program has last told systemd
/// @param mainPid 0 without a main process
record UnitState(
        String load,
        String active,
        String sub,
        String result,
        boolean hasJob,
        long restarts,
        Duration activeFor,
        String statusText,
        long mainPid) {
    boolean isUp() {
        return isActive() || active.equals("activating");
    }

    boolean isActive() {
        return active.equals("active") || active.equals("reloading");
    }

    /// Whether its program runs, and has not reported readiness yet.
    boolean isStarting() {
        return sub.equals("start");
    }

    boolean isRunning() {
        return sub.equals("running");
    }

    boolean isStopping() {
        return active.equals("deactivating");
    }

    /// The status text is set by member-alias.sh.
    boolean isAlias() {
        return statusText.startsWith("alias of ");
    }

    boolean isMissing() {
        return load.equals("not-found");
    }

    boolean awaitsRestart() {
        return sub.startsWith("auto-restart");
    }

    boolean hasFailed() {
        return active.equals("failed") || (awaitsRestart() && !result.equals("success"));
    }
}
