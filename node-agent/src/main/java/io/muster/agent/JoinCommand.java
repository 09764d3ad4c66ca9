package io.muster.agent;

import io.muster.host.process.StartFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `node-agent join`
@Command(
        name = "join",
        description =
                "Make this machine a voter, if it is a proxy, has left or was removed. Raises the target size if needed.",
        mixinStandardHelpOptions = true)
final class JoinCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "URL",
            split = ",",
            description = "client URLs of the cluster (default: the members that this machine knows)")
    private List<String> endpoints = new ArrayList<>();

    @Mixin
    private MembershipOptions options = new MembershipOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws CommandFailed, StartFailure, InterruptedException {
        List<String> urls = MembershipOptions.normalized(endpoints);
        return options.run(spec, urls, (own, timeout) -> new Joining(own, urls, timeout).run());
    }
}
