package io.muster.agent;

import io.muster.host.process.StartFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `node-agent retire`
@Command(
        name = "retire",
        description = "Give up this machine's place before it is terminated. Like leave, but keeps the target size, and"
                + " waits until the cluster is complete and all other voters are up.",
        mixinStandardHelpOptions = true)
final class RetireCommand implements Callable<Integer> {
    @Option(
            names = "--endpoints",
            paramLabel = "URL",
            split = ",",
            description = "client URLs of all members (default: the members that this machine knows)")
    private List<String> endpoints = new ArrayList<>();

    @Mixin
    private MembershipOptions options = new MembershipOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws CommandFailed, StartFailure, InterruptedException {
        List<String> urls = MembershipOptions.normalized(endpoints);
        return options.run(spec, urls, (own, timeout) -> new Retiring(own, urls, timeout).run());
    }
}
