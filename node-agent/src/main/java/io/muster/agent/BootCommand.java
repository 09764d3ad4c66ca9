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
        description = "Find this machine's user-data, apply it and save a boot report. Without a --from option,"
                + " the CoreOS locations are searched: a config drive at /media/configdrive or /media/configvirtfs,"
                + " an OVF environment at /media/ovfenv/ovf-env.xml, cloud-config-url on the kernel command line,"
                + " /var/lib/coreos-vagrant/vagrantfile-user-data and /var/lib/coreos-install/user_data."
                + " If cloud-init provisioned the machine, only the coreos section of its user-data is applied.",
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
