package io.muster.agent;

import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `node-agent boot`
@Command(
        name = "boot",
        description = "Set up this machine at boot: find its user-data, apply it and save a"
                + " report. Without a --from option, the places of a CoreOS machine are searched: a config drive at"
                + " /media/configdrive or /media/configvirtfs, an OVF environment at /media/ovfenv/ovf-env.xml,"
                + " cloud-config-url on the kernel's command line,"
                + " /var/lib/coreos-vagrant/vagrantfile-user-data, /var/lib/coreos-install/user_data."
                + " Where cloud-init provisioned the machine, only the coreos section of its user-data is applied.",
        mixinStandardHelpOptions = true)
final class BootCommand implements Callable<Integer> {
    @Mixin
    private MachineOptions options = new MachineOptions();

    @Mixin
    private SourceOptions sources = new SourceOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        new LiveRun(
                        TargetSystem.LIVE,
                        InstantSource.system(),
                        spec.commandLine().getOut())
                .boot(
                        options,
                        sources,
                        AddressDetection.live(),
                        spec.commandLine().getErr())
                .requireSuccess(sources);
        return 0;
    }
}
