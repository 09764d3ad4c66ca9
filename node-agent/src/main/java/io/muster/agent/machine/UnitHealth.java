package io.muster.agent.machine;

import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Compares the present state of units with what was requested.
public final class UnitHealth {
    private static final Health GOOD = new Health.Good();

    /// The journal's ID for "Failed with result".
    private static final String UNIT_FAILED = "d9b373ed55a64feb8242e02dbe79a49c";

    private final CommandRunner host;
    private final Systemctl systemd;

    public UnitHealth(CommandRunner host) {
        this.host = host;
        this.systemd = new Systemctl(host);
    }

    /// The health of a unit after its last command.
    ///
    /// @param recorded the outcome of that command, which stands when systemd knows nothing newer
    public Health of(Step.CommandUnit step, Health recorded) throws IOException, StepFailed {
        String unit = step.unit();
        UnitState state = systemd.state(unit);
        return switch (step.command()) {
            case START, RESTART, RELOAD_OR_RESTART -> ofStarted(unit, state, recorded);
            case STOP -> state.isUp() ? new Health.Bad(unit + " is running, and the user-data stops it") : GOOD;
            case RELOAD, TRY_RESTART, RELOAD_OR_TRY_RESTART -> state.hasFailed() ? failed(unit) : recorded;
        };
    }

    private Health ofStarted(String unit, UnitState state, Health recorded) throws IOException, StepFailed {
        if (state.hasFailed()) {
            return failed(unit);
        }
        if (isMember(unit) && state.isActive() && isAlias(unit) && !isMemberRunning()) {
            return new Health.Bad("the member behind %s is not running; see systemctl status %<s".formatted(unit));
        }
        if (state.isActive() || state.awaitsRestart()) {
            return crashedRecently(unit)
                    ? new Health.Waiting("%s was restarted after a failure; see journalctl -u %s".formatted(unit, unit))
                    : GOOD;
        }
        if (state.hasJob() || state.isUp()) {
            return new Health.Waiting("%s is starting%s; see journalctl -u %s"
                    .formatted(unit, isMember(unit) ? " or waiting for its peers" : "", unit));
        }
        if (isMember(unit)) {
            return isMemberRunning() ? GOOD : stopped(unit);
        }
        return ofInactive(unit).orElse(recorded);
    }

    /// A service in a crash loop is active most of the time.
    private boolean crashedRecently(String unit) throws IOException, StepFailed {
        return systemd.property("NRestarts", unit).matches("[1-9].*")
                && !host.query(List.of(
                                "journalctl",
                                "--boot",
                                "--quiet",
                                "--since=-30s",
                                "--output=cat",
                                "_PID=1",
                                "UNIT=" + unit,
                                "MESSAGE_ID=" + UNIT_FAILED))
                        .output()
                        .isEmpty();
    }

    public boolean isDisabled(String unit) throws IOException, StepFailed {
        // systemd caches the property, so the links have the last word
        return !unit.contains("@.") && !systemd.property("UnitFileState", unit).isEmpty() && !systemd.isEnabled(unit);
    }

    /// systemd forgets why a unit is inactive. The journal tells a finished unit from a stopped one.
    private Optional<Health> ofInactive(String unit) throws IOException {
        List<String> lastJob = host.query(List.of(
                        "journalctl",
                        "--boot",
                        "--quiet",
                        "--lines=1",
                        "--output=export",
                        "--output-fields=JOB_TYPE,JOB_RESULT",
                        "_PID=1",
                        "UNIT=" + unit,
                        "JOB_TYPE=start",
                        "JOB_TYPE=stop"))
                .output()
                .lines()
                .toList();
        if (lastJob.contains("JOB_TYPE=stop")) {
            return Optional.of(stopped(unit));
        }
        return lastJob.stream()
                .filter(line -> line.startsWith("JOB_RESULT="))
                .findFirst()
                .map(line -> line.endsWith("=done") ? GOOD : failed(unit));
    }

    /// The health of a unit that is enabled and has no command. It first starts at the next boot.
    public Health ofEnabled(String unit) throws IOException, StepFailed {
        if (unit.contains("@.")) {
            // a template has no state
            return GOOD;
        }
        UnitState state = systemd.state(unit);
        return state.isUp() || state.hasFailed() || state.hasJob()
                ? ofStarted(unit, state, GOOD)
                : ofInactive(unit).orElse(GOOD);
    }

    public Health ofScript(String unit) throws IOException, StepFailed {
        UnitState state = systemd.state(unit);
        if (state.hasFailed()) {
            return failed(unit);
        }
        return state.hasJob() || state.isRunning()
                ? new Health.Waiting("the script in %s is running".formatted(unit))
                : GOOD;
    }

    public boolean isUpOrQueued(String unit) throws IOException, StepFailed {
        UnitState state = systemd.state(unit);
        return state.isUp() || state.hasJob();
    }

    /// Whether the unit of a boot is waiting or running.
    public boolean isBooting() throws IOException, StepFailed {
        return systemd.state("muster-boot.service").hasJob()
                || systemd.state("muster-boot-late.service").hasJob();
    }

    public boolean isMemberRunning() throws IOException, StepFailed {
        for (String member : JobGraph.MEMBERS) {
            if (systemd.state(member).isRunning() && !isAlias(member)) {
                return true;
            }
        }
        return false;
    }

    /// The status text is set by member-alias.sh.
    private boolean isAlias(String unit) throws IOException, StepFailed {
        return systemd.property("StatusText", unit).startsWith("alias of ");
    }

    public static boolean isMember(String unit) {
        return JobGraph.MEMBERS.contains(unit);
    }

    private static Health failed(String unit) {
        return new Health.Bad("%s has failed; see journalctl -u %s".formatted(unit, unit));
    }

    private static Health stopped(String unit) {
        return new Health.Bad("%s is not running; see systemctl status %s".formatted(unit, unit));
    }
}
