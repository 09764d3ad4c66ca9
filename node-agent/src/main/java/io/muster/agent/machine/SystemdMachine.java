package io.muster.agent.machine;

import io.muster.agent.machine.CommandRunner.Result;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.MachineState;
import io.muster.cloudconfig.plan.NetworkSetup;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import io.muster.cloudconfig.schema.UnitCommand;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The system of this process, managed by systemd.
///
/// A service is changed only when needed. It is started when it is down. It is restarted or reloaded when it is
/// down, or when the run has changed anything before. So a second run changes and restarts nothing.
public final class SystemdMachine implements Machine {
    private static final StepResult DONE = new StepResult.Done();
    private static final StepResult UNCHANGED = new StepResult.Unchanged();

    /// A folder below /run, so that a script runs again after a reboot.
    private static final String RUN_SCRIPTS = "/run/muster/scripts/";

    private final RootMachine files;
    private final CommandRunner host;
    private final Systemctl systemd;
    private final LiveAccounts accounts;
    private final UnitCommands commands;
    private Optional<String> previousScript = Optional.empty();
    private boolean changed;
    private boolean unitsChanged;

    /// A system that is changed, or only read in a dry run.
    ///
    /// @param files of this system, with a [DryRunRoot] in a dry run
    public SystemdMachine(RootMachine files, CommandRunner host) {
        this.files = files;
        this.host = host;
        this.systemd = new Systemctl(host);
        this.accounts = new LiveAccounts(host);
        this.commands = new UnitCommands(files.root(), host);
    }

    @Override
    public MachineState state() throws IOException {
        MachineState state = files.state().asLive();
        return files.root()
                .read("/proc/sys/kernel/hostname")
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .map(state::withHostname)
                .orElse(state);
    }

    @Override
    public Optional<String> obstacle(Plan plan) throws IOException {
        return files.obstacle(plan);
    }

    @Override
    public StepResult perform(Step step) throws StepFailed {
        try {
            StepResult result = attempt(step);
            if (result instanceof StepResult.Done) {
                changed = true;
                unitsChanged |= isUnitFile(step);
            }
            return result;
        } catch (FileSystemException e) {
            throw new StepFailed("cannot %s: %s".formatted(step.action(), RootMachine.reason(e)), e);
        } catch (IOException e) {
            throw new StepFailed("cannot %s: %s".formatted(step.action(), e.getMessage()), e);
        }
    }

    private StepResult attempt(Step step) throws IOException, StepFailed {
        return switch (step) {
            case Step.SetHostname name -> setHostname(name);
            case Step.AddUser add -> {
                accounts.add(add.user());
                if (!host.isLive()) {
                    // later steps need the account, also in a dry run
                    yield files.perform(step);
                }
                String hash = add.user().passwordHash();
                setPassword(new Step.SetPassword(add.user().name(), hash == null ? "*" : hash, step.reason()));
                yield DONE;
            }
            case Step.SetPassword password -> setPassword(password);
            case Step.AuthorizeKeys _,
                    Step.ImportKeys _,
                    Step.GrantSudo _,
                    Step.AppendFile _,
                    Step.WriteFile _,
                    Step.SaveSecret _,
                    Step.PlaceUnit _,
                    Step.PlaceDropIn _,
                    Step.MaskUnit _,
                    Step.UnmaskUnit _ -> files.perform(step);
            case Step.RestartNetwork restart -> restartNetwork(restart.network());
            case Step.EnableUnit enable -> enable(enable);
            case Step.ReloadUnits reload -> reload();
            case Step.CommandUnit command -> {
                // write_files can place units too, and its steps come without a reload
                reload();
                yield commands.perform(command, changed);
            }
            case Step.RunScript script -> runScript(script);
        };
    }

    private StepResult setHostname(Step.SetHostname name) throws IOException, StepFailed {
        boolean kept = files.root()
                .read("/etc/hostname")
                .map(String::strip)
                .filter(name.hostname()::equals)
                .isPresent();
        if (kept && state().hostname().equals(name.hostname())) {
            return UNCHANGED;
        }
        Result answer = host.run("", List.of("hostnamectl", "set-hostname", name.hostname()));
        return answer.ok() ? DONE : setHostnameDirectly(name, answer.output());
    }

    /// systemd-hostnamed replaces /etc/hostname, which fails where that is a mount point, as in a container.
    private StepResult setHostnameDirectly(Step.SetHostname name, String refusal) throws IOException {
        StepResult result = UNCHANGED;
        if (!state().hostname().equals(name.hostname())) {
            Result answer = host.run("", List.of("hostname", "--", name.hostname()));
            if (!answer.ok()) {
                return new StepResult.Failed(
                        "cannot set hostname %s: %s; %s".formatted(name.hostname(), refusal, answer.output()));
            }
            result = DONE;
        }
        try {
            return files.perform(name) instanceof StepResult.Done ? DONE : result;
        } catch (StepFailed e) {
            // The kernel's name is enough, because each boot sets it again.
            return result;
        }
    }

    private StepResult setPassword(Step.SetPassword password) throws IOException, StepFailed {
        if (!host.isLive()) {
            return files.perform(password);
        }
        if (files.root()
                .read("/etc/shadow")
                .filter(shadow -> shadow.lines()
                        .anyMatch(line -> line.startsWith(password.user() + ":" + password.passwordHash() + ":")))
                .isPresent()) {
            return UNCHANGED;
        }
        try {
            accounts.setPassword(password.user(), password.passwordHash());
            return DONE;
        } catch (StepFailed e) {
            // chpasswd rejects a value that locks the password, such as "!", and old hash formats
            return files.perform(password);
        }
    }

    private StepResult restartNetwork(NetworkSetup network) throws IOException, StepFailed {
        for (NetworkSetup.UnitFile file : network.files()) {
            Optional<String> present = files.root().read(file.path());
            if (present.isEmpty() || !present.get().equals(file.content())) {
                takeDown(network);
                return DONE;
            }
        }
        return UNCHANGED;
    }

    /// Takes the interfaces down. networkd is restarted even when a module is missing, because the machine would
    /// stay unreachable.
    private void takeDown(NetworkSetup network) throws IOException, StepFailed {
        for (String nic : network.interfaces()) {
            if (Files.exists(files.root().resolve("/sys/class/net/" + nic))) {
                host.run("", List.of("ip", "link", "set", "dev", nic, "down"));
            }
        }
        for (List<String> module : network.modules()) {
            List<String> modprobe = new ArrayList<>(List.of("modprobe"));
            modprobe.addAll(module);
            Result loaded = host.run("", modprobe);
            if (!loaded.ok()) {
                systemd.command(UnitCommand.RESTART, "systemd-networkd.service");
                throw new StepFailed("'%s' failed: %s".formatted(String.join(" ", modprobe), loaded.output()));
            }
        }
        systemd.command(UnitCommand.RESTART, "systemd-networkd.service");
    }

    private StepResult enable(Step.EnableUnit enable) throws IOException, StepFailed {
        if (!unitsChanged && systemd.isEnabled(enable.unit())) {
            return UNCHANGED;
        }
        if (!host.isLive()) {
            return UnitLoadPath.has(files.root(), enable.unit())
                    ? files.perform(enable)
                    : UnitCommands.missing(enable.unit(), enable.reason());
        }
        boolean before = systemd.isEnabled(enable.unit());
        try {
            systemd.enable(enable.unit(), enable.runtime());
        } catch (StepFailed e) {
            return new StepResult.Failed(String.valueOf(e.getMessage()));
        }
        return before ? UNCHANGED : DONE;
    }

    private StepResult reload() throws IOException, StepFailed {
        if (!unitsChanged) {
            return UNCHANGED;
        }
        systemd.reload();
        unitsChanged = false;
        return DONE;
    }

    private StepResult runScript(Step.RunScript script) throws IOException, StepFailed {
        StoredScript stored = StoredScript.in(files.workspace(), script.script());
        String marker = RUN_SCRIPTS + stored.unit();
        if (files.perform(script) instanceof StepResult.Refused refused) {
            return refused;
        }
        if (files.root().read(marker).isPresent()) {
            return UNCHANGED;
        }
        // first: a script that reboots the machine or fails must not run twice
        files.root().write(marker, Bytes.of(""), 0644, Ownership.ROOT);
        List<String> arguments = new ArrayList<>(List.of(
                "--description=Script of this machine's user-data", "--property=RemainAfterExit=yes", "--no-block"));
        previousScript.ifPresent(unit -> arguments.add("--property=After=" + unit));
        if (!script.last()) {
            arguments.add("--property=Type=oneshot");
        }
        arguments.addAll(List.of("/bin/bash", stored.path()));
        systemd.run(stored.unit(), arguments);
        previousScript = Optional.of(stored.unit());
        return DONE;
    }

    private static boolean isUnitFile(Step step) {
        return step instanceof Step.PlaceUnit
                || step instanceof Step.PlaceDropIn
                || step instanceof Step.MaskUnit
                || step instanceof Step.UnmaskUnit
                || (step instanceof Step.WriteFile file && file.path().contains("/systemd/"));
    }
}
