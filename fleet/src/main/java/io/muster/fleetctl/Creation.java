package io.muster.fleetctl;

import io.muster.fleet.plan.Admission;
import io.muster.fleet.plan.Requirements;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitName;
import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Makes units known to the cluster that are not yet, or whose file has changed.
final class Creation {
    private final Session session;
    private final TargetState highest;
    private final boolean replaces;
    private final Waiting waiting;
    private final List<String> created = new ArrayList<>();

    /// Prepares for a verb.
    ///
    /// @param highest what a unit may be at most for this verb to replace it
    Creation(Session session, TargetState highest) throws CommandFailure {
        this.session = session;
        this.highest = highest;
        this.replaces = session.line().isSet(Options.REPLACE);
        this.waiting = new Waiting(session);
    }

    /// Takes the units in turn. Earlier ones stay when a later one fails.
    ///
    /// @return the names of the units that were created or replaced
    List<String> run(List<UnitArgument> units) throws IOException, CommandFailure, InterruptedException {
        try {
            for (UnitArgument unit : units) {
                Optional<StoredUnit> known = session.fleet().unit(unit.name());
                if (known.isEmpty()) {
                    submit(unit.name(), find(unit), TargetState.INACTIVE);
                } else if (replaces) {
                    replace(unit, known.get());
                } else {
                    warnOfOtherFile(unit, known.get());
                }
            }
        } catch (ApiRefusal e) {
            throw new CommandFailure("Error creating units: " + e.getMessage());
        }
        for (String name : created) {
            waiting.untilKnown(name);
        }
        return created;
    }

    private void submit(String name, UnitFile file, TargetState desired) throws IOException, CommandFailure {
        try {
            Admission.check(UnitName.parse(name), file);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("Error creating units: " + e.getMessage());
        }
        file.options().stream()
                .filter(option -> option.value().contains("\uFFFD"))
                .findFirst()
                .ifPresent(option -> session.err()
                        .println("WARNING: Unit " + name + ": invalid bytes in " + option.name()
                                + "= were replaced with U+FFFD. Save the file as UTF-8."));
        for (String option : Requirements.unrecognized(file)) {
            String time = LocalDateTime.now(ZoneId.systemDefault())
                    .format(DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss"));
            session.err()
                    .println(time + " WARN Unit " + name + ": unrecognized requirement in [X-Fleet] section: \""
                            + option + "\"");
        }
        try {
            session.fleet().submit(name, file, desired);
        } catch (FleetAway e) {
            throw e;
        } catch (IOException e) {
            throw new CommandFailure("Error creating units: failed creating unit " + name + ": " + e.getMessage());
        }
        created.add(name);
    }

    private UnitFile find(UnitArgument unit) throws IOException, CommandFailure {
        Optional<UnitFile> own = unit.file();
        if (own.isPresent()) {
            return own.get();
        }
        Optional<StoredUnit> template = unit.template().isPresent()
                ? session.fleet().unit(unit.template().get())
                : Optional.empty();
        if (template.isEmpty()) {
            return local(unit, unit.missing());
        }
        if (replaces) {
            return unit.templateFile().orElse(template.get().file());
        }
        warnOfOtherFile(unit, template.get());
        return template.get().file();
    }

    private static UnitFile local(UnitArgument unit, String missing) throws CommandFailure {
        Optional<UnitFile> file = unit.file();
        if (file.isEmpty()) {
            file = unit.templateFile();
        }
        if (file.isEmpty()) {
            file = unit.untypedFile();
        }
        return file.orElseThrow(() -> new CommandFailure("Error creating units: " + missing));
    }

    private void replace(UnitArgument unit, StoredUnit known) throws IOException, CommandFailure {
        UnitFile file = local(
                unit,
                "--replace needs a local file for Unit(" + known.name() + "): " + unit.path()
                        + ": no such file or directory");
        if (file.equals(known.file())) {
            session.out().println("Found same Unit(" + known.name() + ") in Registry, nothing to do");
        } else if (known.desired().compareTo(highest) > 0) {
            session.err()
                    .println("Warning: can not replace Unit(" + known.name() + ") in state '"
                            + known.desired().word() + "', use the appropriate command");
        } else {
            // a launched global unit stays launched, so that the agents replace it one machine at a time
            boolean rolls = known.desired() == TargetState.LAUNCHED
                    && known.isGlobal()
                    && Requirements.of(new UnitName(known.name()), file).global();
            try {
                submit(known.name(), file, rolls ? TargetState.LAUNCHED : TargetState.INACTIVE);
            } catch (FleetAway e) {
                // the v2 API has no transactions, so the old unit is removed before the new one is stored
                throw new FleetAway(e.getMessage() + "\nUnit " + known.name()
                        + " may have been removed. Repeat the command to create it from the local file.");
            }
        }
    }

    private void warnOfOtherFile(UnitArgument unit, StoredUnit known) {
        try {
            Optional<UnitFile> own = unit.file();
            Optional<UnitFile> local = own.isPresent() ? own : unit.templateFile();
            if (local.isPresent() && !local.get().equals(known.file())) {
                session.err()
                        .println("WARNING: Unit " + known.name() + " in registry differs from local "
                                + (own.isPresent() ? "" : "template ") + "unit file " + unit.path()
                                + ". Add --replace to override.");
            }
        } catch (CommandFailure _) {
            // the stored unit is used, so an unreadable local file does not matter
        }
    }
}
