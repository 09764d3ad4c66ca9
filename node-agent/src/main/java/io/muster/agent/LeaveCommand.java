package io.muster.agent;

import io.muster.host.process.StartFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `node-agent leave`
@Command(
        name = "leave",
        description =
                "Take this machine out of its cluster: move its fleet units, remove its member, lower the target size,"
                        + " and keep the member stopped.",
        mixinStandardHelpOptions = true)
final class LeaveCommand implements Callable<Integer> {
    @Option(
            names = "--member",
            paramLabel = "NAME|ID",
            description = "remove this lost member instead, and leave this machine as it is")
    private @Nullable String member;

    @Option(
            names = "--endpoints",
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
        String other = member;
        if (other != null && other.isBlank()) {
            throw new ParameterException(spec.commandLine(), "--member is empty; give a member's name or ID");
        }
        List<String> urls = MembershipOptions.normalized(endpoints);
        return options.run(spec, urls, (own, timeout) -> {
            Leaving leaving = new Leaving(own, urls, timeout);
            if (other == null) {
                leaving.ofMachine();
            } else {
                leaving.ofMember(other);
            }
        });
    }
}
