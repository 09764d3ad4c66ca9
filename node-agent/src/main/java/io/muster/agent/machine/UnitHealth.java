package io.muster.agent.machine;

import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Compares the present state of units with what was requested.
public final class UnitHealth {
    private static final Health GOOD = new Health.Good();

    /// The journal's ID for "Scheduled restart job".
    private static final String RESTART_SCHEDULED = "5eb03494b6584870a536b337290809b3";

    /// How long a restarted unit must stay up, at least and at most.
    private static final Duration PROBATION_MIN = Duration.ofSeconds(30);

    private static final Duration PROBATION_MAX = Duration.ofMinutes(10);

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
            case RELOAD, TRY_RESTART, RELOAD_OR_TRY_RESTART ->
                state.hasFailed() ? failed(unit) : ofRestarts(unit, state).orElse(recorded);
        };
    }

    private Health ofStarted(String unit, UnitState state, Health recorded) throws IOException, StepFailed {
        if (state.hasFailed()) {
            return failed(unit);
        }
        if (isMember(unit) && state.isActive() && state.isAlias() && !isMemberRunning()) {
            return new Health.Bad("the member behind %s is not running; see systemctl status %<s".formatted(unit));
        }
        Optional<Health> restarting = ofRestarts(unit, state);
        if (restarting.isPresent() || state.isActive()) {
            return restarting.orElse(GOOD);
        }
        if (state.isStopping()) {
            return new Health.Waiting("%s is stopping; see journalctl -u %<s".formatted(unit));
        }
        if (state.hasJob() || state.isUp()) {
            return new Health.Waiting("%s is starting%s%s; see journalctl -u %s"
                    .formatted(
                            unit,
                            isMember(unit) ? " or waiting for its peers or to join" : "",
                            state.restarts() == 0 ? "" : ", after restart " + state.restarts(),
                            unit));
        }
        if (isMember(unit)) {
            return isMemberRunning() ? GOOD : stopped(unit);
        }
        return ofInactive(unit).orElse(recorded);
    }

    /// A service in a restart loop may be active most of the time, and may exit with 0.
    private Optional<Health> ofRestarts(String unit, UnitState state) throws IOException {
        if (state.awaitsRestart()) {
            // systemd counts a restart before it waits for it, or afterwards, depending on its version
            return Optional.of(
                    state.restarts() > 1
                            ? new Health.Bad("%s is in a restart loop, with %d restarts; see journalctl -u %1$s"
                                    .formatted(unit, state.restarts()))
                            : new Health.Waiting(
                                    "%s has exited and will be restarted; see journalctl -u %<s".formatted(unit)));
        }
        if (!state.isActive() || state.restarts() == 0 || state.activeFor().compareTo(probation(unit, state)) >= 0) {
            return Optional.empty();
        }
        return Optional.of(new Health.Waiting(
                state.restarts() == 1
                        ? "%s was restarted after a failure or an exit; see journalctl -u %<s".formatted(unit)
                        : "%s was restarted %d times, and may be in a restart loop; see journalctl -u %1$s"
                                .formatted(unit, state.restarts())));
    }

    /// Twice the time between the last two restarts, so that a slow loop does not pass between two of them.
    private Duration probation(String unit, UnitState state) throws IOException {
        if (state.restarts() < 2) {
            return PROBATION_MIN;
        }
        List<Long> seconds = host.query(List.of(
                        "journalctl",
                        "--boot",
                        "--quiet",
                        "--lines=2",
                        "--output=short-unix",
                        "_PID=1",
                        "UNIT=" + unit,
                        "MESSAGE_ID=" + RESTART_SCHEDULED))
                .output()
                .lines()
                .filter(line -> line.matches("\\d{1,12}\\..*"))
                .map(line -> Long.parseLong(line.substring(0, line.indexOf('.'))))
                .toList();
        long interval = seconds.size() < 2 ? 0 : Math.abs(seconds.getLast() - seconds.getFirst());
        // Restarts that are further apart are no loop.
        return interval > PROBATION_MAX.toSeconds()
                ? PROBATION_MIN
                : Duration.ofSeconds(Math.clamp(2 * interval, PROBATION_MIN.toSeconds(), PROBATION_MAX.toSeconds()));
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
        return state.isUp() || state.isStopping() || state.hasFailed() || state.hasJob()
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
            UnitState state = systemd.state(member);
            if (state.isRunning() && !state.isAlias()) {
                return true;
            }
        }
        return false;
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
