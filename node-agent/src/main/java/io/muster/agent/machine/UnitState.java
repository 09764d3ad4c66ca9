package io.muster.agent.machine;

/// The state of a unit, as `systemctl show` reports it.
///
/// @param load `loaded`, `not-found`, `masked`, `bad-setting` or `error`
/// @param active `active`, `activating`, `inactive`, `failed` and others
/// @param sub `running`, `exited`, `auto-restart` and others
/// @param result of its last run, such as `success` or `exit-code`
record UnitState(String load, String active, String sub, String result, boolean hasJob) {
    boolean isUp() {
        return isActive() || active.equals("activating");
    }

    boolean isActive() {
        return active.equals("active") || active.equals("reloading");
    }

    boolean isRunning() {
        return sub.equals("running");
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
