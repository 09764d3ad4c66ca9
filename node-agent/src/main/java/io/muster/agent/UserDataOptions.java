package io.muster.agent;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Options that choose user-data, by file or by datasource, and describe the machine.
final class UserDataOptions {
    @Parameters(paramLabel = "FILE", arity = "0..1", description = "user-data file, if no --from option is given")
    private @Nullable Path file;

    @Mixin
    private MachineOptions machine = new MachineOptions();

    @Mixin
    private SourceOptions sources = new SourceOptions();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /// Reads the user-data and prints its findings to stderr.
    BootRequest read(AddressResolver addresses) throws CommandFailed, IOException, InterruptedException {
        return BootRequest.read(
                sources.choose(file),
                addresses,
                machine,
                sources,
                command.commandLine().getErr());
    }

    SourceOptions sources() {
        return sources;
    }
}
