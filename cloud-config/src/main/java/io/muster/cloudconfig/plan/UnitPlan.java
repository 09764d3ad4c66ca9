package io.muster.cloudconfig.plan;

import io.muster.cloudconfig.CloudConfig;
import io.muster.cloudconfig.CloudConfig.DropIn;
import io.muster.cloudconfig.CloudConfig.Unit;
import io.muster.cloudconfig.plan.Step.CommandUnit;
import io.muster.cloudconfig.plan.Step.EnableUnit;
import io.muster.cloudconfig.plan.Step.MaskUnit;
import io.muster.cloudconfig.plan.Step.PlaceDropIn;
import io.muster.cloudconfig.plan.Step.PlaceUnit;
import io.muster.cloudconfig.plan.Step.ReloadUnits;
import io.muster.cloudconfig.plan.Step.UnmaskUnit;
import io.muster.cloudconfig.rules.FileRules;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.cloudconfig.schema.ServiceOptions;
import io.muster.cloudconfig.schema.UnitCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The steps for units. First come the files of all units, then one reload, then the commands. Units of the
/// document go before generated ones.
final class UnitPlan {
    private static final String LOCKSMITHD = OptionSection.LOCKSMITH.unit();

    private UnitPlan() {}

    static List<Step> steps(CloudConfig config, MachineState state, NetworkSetup network) {
        List<Unit> units = Stream.of(
                        config.units().stream(), localClients(config), generated(config, state), converted(network))
                .flatMap(all -> all)
                .toList();
        Set<String> unmasked = unmasked(units);
        List<Step> steps = new ArrayList<>();
        units.forEach(unit -> steps.addAll(files(unit, state, unmasked)));
        if (units.stream()
                .anyMatch(unit -> unit.content() != null || !unit.dropIns().isEmpty())) {
            steps.add(new ReloadUnits("unit files were placed"));
        }
        units.stream()
                .filter(Unit::isNetwork)
                .findFirst()
                .ifPresent(unit -> steps.add(
                        new CommandUnit("systemd-networkd.service", UnitCommand.RESTART, unit.documentPath())));
        for (Unit unit : units) {
            if (unit.command() != null && !unit.isNetwork()) {
                steps.add(new CommandUnit(unit.name(), unit.command(), unit.documentPath()));
            }
        }
        return steps;
    }

    /// The paths at which the last entry for a unit removes a mask. coreos-cloudinit creates such a mask first,
    /// with the same final state.
    private static Set<String> unmasked(List<Unit> units) {
        Set<String> paths = new HashSet<>();
        Set<String> placed = new HashSet<>();
        for (Unit unit : units) {
            String path = path(unit);
            if (unit.mask()) {
                paths.remove(path);
                placed.remove(path);
            } else if (unit.content() != null) {
                paths.remove(path);
                placed.add(path);
            } else if (unit.runtime() && !placed.contains(path)) {
                paths.add(path);
            }
        }
        return paths;
    }

    private static List<Step> files(Unit unit, MachineState state, Set<String> unmasked) {
        List<Step> steps = new ArrayList<>();
        String path = path(unit);
        if (unit.content() != null && !unit.mask()) {
            steps.add(new PlaceUnit(path, unit.content(), unit.documentPath()));
        }
        for (DropIn dropIn : unit.dropIns()) {
            steps.add(new PlaceDropIn(
                    FileRules.absolute(path + ".d/" + dropIn.name()), dropIn.content(), unit.documentPath()));
        }
        boolean unmask = unmasked.contains(path);
        if (unit.mask() && !unmask) {
            steps.add(new MaskUnit(path, unit.documentPath()));
        }
        if (!unit.mask() && unmask && state.maskedUntilReboot().contains(unit.name())) {
            steps.add(new UnmaskUnit(path, unit.documentPath()));
        }
        if (unit.enable() && !unit.isNetwork()) {
            steps.add(new EnableUnit(unit.name(), unit.runtime(), unit.documentPath()));
        }
        return steps;
    }

    private static String path(Unit unit) {
        return FileRules.absolute((unit.runtime() ? "/run/systemd/" : "/etc/systemd/")
                + (unit.isNetwork() ? "network/" : "system/")
                + unit.name());
    }

    private static Stream<Unit> generated(CloudConfig config, MachineState state) {
        Stream<Unit> services = Stream.of(
                        OptionSection.ETCD, OptionSection.ETCD2, OptionSection.FLEET, OptionSection.LOCKSMITH)
                .map(config.options()::get)
                .flatMap(Stream::ofNullable)
                .filter(options -> !options.values().isEmpty())
                .map(options -> withOptions(options, state));
        return Stream.concat(services, config.update() == null ? Stream.empty() : updating(config.update()));
    }

    /// Makes the machine's services use the certificate that a member with a secret keeps for them.
    private static Stream<Unit> localClients(CloudConfig config) {
        return Stream.concat(config.member().stream(), config.options().values().stream())
                .filter(UnitPlan::keepsLocalCertificate)
                .limit(1)
                .flatMap(member -> {
                    String directory = member.get("local_tls_dir").orElse(SecretOption.TLS_DIRECTORY);
                    var dropIn = new DropIn(
                            "10-muster-tls.conf",
                            "[Service]\nEnvironment=\"MUSTER_TLS_DIR=%s\"\n"
                                    .formatted(ServiceOptions.escaped(directory)));
                    return Stream.of(OptionSection.FLEET.unit(), LOCKSMITHD, "muster-backup.service")
                            .map(name ->
                                    new Unit(name, null, true, false, false, null, List.of(dropIn), SecretOption.KEY));
                });
    }

    private static boolean keepsLocalCertificate(ServiceOptions member) {
        return member.get(SecretOption.FILE_KEY).isPresent()
                && (!member.get(SecretOption.TRANSITION_KEY).orElse("").equals("true")
                        || member.get("listen_client_urls").orElse("").contains("https://"));
    }

    private static Stream<Unit> converted(NetworkSetup network) {
        return network.files().stream()
                .map(file ->
                        new Unit(file.name(), file.content(), true, false, false, null, List.of(), Planner.NETWORK));
    }

    private static Unit withOptions(ServiceOptions options, MachineState state) {
        DropIn dropIn = new DropIn(OptionSection.DROP_IN, options.dropIn(state.live()));
        return new Unit(
                options.section().unit(),
                null,
                true,
                false,
                false,
                null,
                List.of(dropIn),
                "coreos." + options.section().key());
    }

    private static Stream<Unit> updating(CloudConfig.Update update) {
        List<Unit> units = new ArrayList<>();
        if (update.rebootStrategy() != null) {
            boolean off = update.rebootStrategy().equals("off");
            units.add(commanded(
                    LOCKSMITHD, off, off ? UnitCommand.STOP : UnitCommand.RESTART, "coreos.update.reboot_strategy"));
        }
        String changed = Stream.of(named("group", update.group()), named("server", update.server()))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.joining(" and "));
        if (!changed.isEmpty()) {
            units.add(commanded("update-engine.service", false, UnitCommand.RESTART, "coreos.update." + changed));
        }
        return units.stream();
    }

    private static String named(String name, @Nullable String value) {
        return value == null ? "" : name;
    }

    private static Unit commanded(String name, boolean mask, UnitCommand command, String documentPath) {
        return new Unit(name, null, true, false, mask, command, List.of(), documentPath);
    }
}
