package io.muster.agent.machine;

import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.UnitCommand;
import io.muster.cloudconfig.unit.UnitText;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Restarts services that systemd started before the boot could write their settings.
public record StaleServices(Root root, CommandRunner host) {
    private static final String REASON = "it started before its settings were written";

    /// The plan with a restart for each such service that it starts or enables, or that has a section of options.
    public Plan restartIn(Plan plan) throws IOException {
        Map<String, String> written = plan.files();
        Set<String> stale = new LinkedHashSet<>();
        for (String service : managed(plan)) {
            if (hasNewSettings(service, written) && startsEarly(service)) {
                stale.add(service);
            }
        }
        List<Step> steps = new ArrayList<>();
        for (Step step : plan.steps()) {
            if (step instanceof Step.CommandUnit command
                    && stale.remove(command.unit())
                    && command.command() == UnitCommand.START) {
                steps.add(new Step.CommandUnit(command.unit(), UnitCommand.RESTART, command.reason() + ", " + REASON));
            } else {
                steps.add(step);
            }
        }
        stale.forEach(service -> steps.add(new Step.CommandUnit(service, UnitCommand.RESTART, REASON)));
        return new Plan(steps, plan.member(), plan.summary());
    }

    private static Set<String> managed(Plan plan) {
        Set<String> units = new LinkedHashSet<>();
        for (Step step : plan.steps()) {
            if (step instanceof Step.CommandUnit command) {
                units.add(command.unit());
            } else if (step instanceof Step.EnableUnit enable) {
                units.add(enable.unit());
            }
        }
        Stream.of(OptionSection.values()).map(OptionSection::unit).forEach(units::add);
        units.removeIf(unit -> !unit.endsWith(".service"));
        return units;
    }

    private boolean hasNewSettings(String service, Map<String, String> written) {
        try {
            Set<String> environmentFiles = Stream.concat(
                            UnitLoadPath.text(root, service).stream(), UnitLoadPath.dropIns(root, service).stream())
                    .flatMap(text -> UnitText.values(text, "Service", "EnvironmentFile").stream())
                    .map(path -> path.replaceFirst("^-", ""))
                    .collect(Collectors.toSet());
            for (Map.Entry<String, String> file : written.entrySet()) {
                String path = file.getKey();
                boolean isSetting = environmentFiles.contains(path)
                        || path.endsWith("/systemd/system/" + service)
                        || path.contains("/systemd/system/" + service + ".d/");
                if (isSetting && !root.read(path).equals(Optional.of(file.getValue()))) {
                    return true;
                }
            }
            return false;
        } catch (IOException | InvalidPathException e) {
            // the step that writes this file reports the cause
            return false;
        }
    }

    private boolean startsEarly(String service) throws IOException {
        Systemctl systemd = new Systemctl(host);
        try {
            UnitState state = systemd.state(service);
            return state.isUp() || state.hasFailed() || (state.hasJob() && !new JobGraph(systemd).mayBlock(service));
        } catch (StepFailed e) {
            // a template or an invalid name, which cannot be running
            return false;
        }
    }
}
