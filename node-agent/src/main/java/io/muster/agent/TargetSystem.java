package io.muster.agent;

import io.muster.agent.datasource.KeyServers;
import io.muster.agent.datasource.RetryPolicy;
import io.muster.agent.machine.CommandRunner;
import io.muster.agent.machine.Machine;
import io.muster.agent.machine.ProcessRunner;
import io.muster.agent.machine.Root;
import io.muster.agent.machine.RootMachine;
import io.muster.agent.machine.SystemdMachine;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/// The running system that the agent sets up.
///
/// @param root its disk
/// @param workspace the folder for scripts and reports on it
record TargetSystem(Path root, CommandRunner host, String workspace) {
    /// The system of this process.
    static final TargetSystem LIVE =
            new TargetSystem(Path.of("/"), new ProcessRunner(true), "/var/lib/coreos-cloudinit");

    TargetSystem workspace(String other) {
        return new TargetSystem(root, host, other);
    }

    /// @throws CommandFailed when the system does not run systemd
    Machine machine() throws CommandFailed, NotDirectoryException {
        Root disk = disk();
        if (!runsSystemd()) {
            throw new CommandFailed(
                    "this system does not run systemd, so nothing was changed;" + " use up, or render to a folder");
        }
        return new KeyImporter(
                new SystemdMachine(new RootMachine(disk, workspace), host),
                new KeyServers(System.getenv(), RetryPolicy.ORIGINAL));
    }

    Root disk() throws NotDirectoryException {
        return Root.at(root);
    }

    boolean runsSystemd() {
        return Files.isDirectory(root.resolve("run/systemd/system"));
    }

    BootReportFile reports() throws NotDirectoryException {
        return new BootReportFile(disk(), workspace);
    }
}
