package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.ExitCode;
import io.muster.common.secret.SecretFile;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.LockCommands;
import io.muster.etcdctl.v3.V3Program;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The v3 form of a valid v2 line. It reaches the same cluster with the same identity, also if only v2's variables
/// name them.
///
/// @param args the line as typed
/// @param words its arguments, as v2 has read them
/// @param hasV2Option whether it has an option that v3 lacks, and so must remain v2
/// @param responder the URL of the endpoint to try first; empty for the first one given
record V3Line(
        List<String> args,
        List<String> words,
        boolean hasV2Option,
        GlobalOptions options,
        Map<String, String> env,
        Terminal terminal,
        boolean ownsProcess,
        String responder)
        implements MemberWait.GrpcCheck {
    V3Line startingAt(String url) {
        return new V3Line(args, words, hasV2Option, options, env, terminal, ownsProcess, url);
    }

    /// The key, lock or election, as typed.
    String subject() {
        return words.getFirst();
    }

    /// Whether etcdctl 3 would read the whole line and its variables, so that its waiting times apply.
    boolean isBare() {
        return !hasV2Option && !GlobalOptions.hasV2Variable(env);
    }

    boolean hasV2Credentials() {
        return options.credentials() != null;
    }

    /// @param asEtcdctl3 whether options after the name of a program are those of `lock`
    ExitCode run(Subcommand command, boolean asEtcdctl3) throws CommandFailure, InterruptedException {
        if (command instanceof HoldVerbs.Leader) {
            try (Invocation run = open("elect")) {
                return LockCommands.showLeader(run);
            }
        }
        List<String> line = host().exact(args);
        if (!(command instanceof HoldVerbs hold)
                || hold.program().isEmpty()
                || (asEtcdctl3 && program().parses(line))) {
            return program().run(line);
        }
        // In v2, all that follows the program's name is the program's.
        List<String> own =
                new ArrayList<>(line.subList(0, line.size() - hold.program().size()));
        if (!own.contains("--")) {
            own.add("--");
        }
        own.addAll(line.subList(line.size() - hold.program().size(), line.size()));
        return program().run(own);
    }

    /// Runs `watch` from this revision on.
    ExitCode watchFrom(long revision) throws CommandFailure, InterruptedException {
        List<String> line = new ArrayList<>(host().exact(args));
        line.addFirst("--rev=" + revision);
        return program().run(line);
    }

    /// The connection of a v3 command whose only argument is the [#subject].
    Invocation open(String command) throws CommandFailure {
        return program().open(List.of(command, "--", subject()));
    }

    @Override
    public boolean servesOnlyGrpc(Cluster cluster) throws CommandFailure {
        try (Invocation run = program().open(List.of("member", "list"))) {
            return GrpcOnly.is(cluster, run);
        }
    }

    private V3Program program() {
        return V3Verbs.program(terminal, host());
    }

    private V3Host host() {
        Map<String, String> variables = new HashMap<>(env);
        // v2's usual endpoints are never HTTPS. With a secret, both APIs have the same default.
        if (options.isNamed()
                || (options.hasUsualUrls() && GlobalOptions.otherVariables(env).isEmpty())) {
            variables.put("ETCDCTL_ENDPOINTS", options.urls());
        }
        variables.putIfAbsent("ETCDCTL_DISCOVERY_SRV", options.domain());
        variables.putIfAbsent("ETCDCTL_CACERT", options.tls().authorities());
        variables.putIfAbsent("ETCDCTL_CERT", options.tls().certificate());
        variables.putIfAbsent("ETCDCTL_KEY", options.tls().key());
        SecretFile secret = options.tls().secret();
        if (secret != null) {
            variables.put("ETCDCTL_CLUSTER_SECRET_FILE", secret.path().toString());
        }
        Credentials user = options.credentials();
        if (user != null) {
            variables.putIfAbsent("ETCDCTL_USER", user.user() + ":" + user.password());
        }
        if (hasV2Option) {
            variables.putIfAbsent(
                    "ETCDCTL_COMMAND_TIMEOUT", options.totalTimeout().toMillis() + "ms");
        }
        return new V3Host(variables, terminal, ownsProcess, responder);
    }
}
