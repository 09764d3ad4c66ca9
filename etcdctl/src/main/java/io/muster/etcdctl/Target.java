package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.v3.V3Program;
import io.muster.keyspace.WatchRequest;
import java.util.List;

/// The API that [Router] has chosen for a command line, with all that is needed to run it.
///
/// There is no type switch over targets, for the reason given at [Subcommand].
sealed interface Target {
    ExitCode perform() throws CommandFailure, InterruptedException;

    /// Neither API: v2's help, its version, or a usage error.
    record Text(Terminal terminal, String text, ExitCode code) implements Target {
        @Override
        public ExitCode perform() {
            terminal.out().print(text);
            return code;
        }
    }

    /// A v2 command. Unless the user has chosen v2, a lock or election also excludes v3's holders: see [BothLocks].
    record V2(Session session, Subcommand command) implements Target {
        @Override
        public ExitCode perform() throws CommandFailure, InterruptedException {
            return session.performAsV2(command);
        }
    }

    /// A line that v3 parses itself.
    record V3(V3Program program, List<String> args) implements Target {
        @Override
        public ExitCode perform() throws CommandFailure, InterruptedException {
            return program.run(args);
        }
    }

    /// A valid v2 line that is meant for v3.
    ///
    /// @param asEtcdctl3 whether options after the name of a program are those of `lock`
    record V3Form(V3Line line, Subcommand command, boolean asEtcdctl3) implements Target {
        @Override
        public ExitCode perform() throws CommandFailure, InterruptedException {
            return line.run(command, asEtcdctl3);
        }
    }

    /// A watch of a key that may appear in either API.
    record Both(Session session, WatchRequest request, ApiProbe probe, V3Line line) implements Target {
        @Override
        public ExitCode perform() throws CommandFailure, InterruptedException {
            return session.watchBoth(request, probe, line);
        }
    }
}
