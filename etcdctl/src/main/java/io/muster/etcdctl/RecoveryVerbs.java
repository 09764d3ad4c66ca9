package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import java.util.List;

/// The arguments of `doctor`, `confirm-new`, `recover`, `readdress` and `revert`, the same with both APIs.
final class RecoveryVerbs {
    static final Flag DATA_DIR = Flag.text("data-dir", "data directory of the stopped member");
    static final Flag WAL_DIR = Flag.text("wal-dir", "dedicated WAL directory, if the member has one");
    static final Flag YES = Flag.toggle("yes", "back up and change the directory; without it, only report");
    static final Flag NEVER_RAN =
            Flag.toggle("yes", "accept that acknowledged writes can be lost if the member has run before");
    static final Flag SALVAGE =
            Flag.toggle("salvage", "if files are damaged, keep what can be read and list what is lost");
    static final Flag PEER_CERT = Flag.text("peer-cert-file", "TLS certificate for asking the other members");
    static final Flag PEER_KEY = Flag.text("peer-key-file", "private key for --peer-cert-file");
    static final Flag PEER_CA = Flag.text("peer-trusted-ca-file", "CA bundle that verifies the other members");
    static final Flag ASSUME_LOST =
            Flag.text("assume-lost", "peer URLs at which something other than a member now listens");

    static final Flag STRICT = Flag.toggle("strict", "also fail on warnings, and on a cluster below three members");

    static final Verb.Leaf DOCTOR = new Verb.Leaf(
            "doctor",
            "list the cluster's problems and their remedies",
            "",
            List.of(STRICT),
            (line, _) -> new Examine(line.isSet(STRICT)));
    static final Verb.Leaf CONFIRM_NEW = new Verb.Leaf(
            "confirm-new",
            "without a quorum, state that a member has never run, so that it counts",
            "<memberID>",
            List.of(NEVER_RAN),
            (line, _) -> new ConfirmNew(line));
    static final Verb.Leaf RECOVER = new Verb.Leaf(
            "recover",
            "after quorum loss, turn a stopped survivor into a single-member cluster",
            "",
            List.of(DATA_DIR, WAL_DIR, YES, SALVAGE, PEER_CERT, PEER_KEY, PEER_CA, ASSUME_LOST),
            (line, terminal) -> new Recover(line, terminal));
    static final Verb.Leaf READDRESS = new Verb.Leaf(
            "readdress",
            "change peer URLs in a stopped member's data directory",
            "<name=peerURL,...>",
            List.of(DATA_DIR),
            (line, terminal) -> new ChangeAddresses(line, terminal));
    static final Verb.Leaf REVERT = new Verb.Leaf(
            "revert",
            "put etcd's files from before the migration back into a stopped member's directory",
            "",
            List.of(DATA_DIR),
            (line, terminal) -> new Revert(line, terminal));

    private RecoveryVerbs() {}

    /// These commands must work while no member responds.
    sealed interface Unsynced extends Subcommand {
        @Override
        default boolean wantsAllMembers() {
            return false;
        }
    }

    record Examine(boolean strict) implements Unsynced {
        @Override
        public ExitCode perform(Session session) throws CommandFailure, InterruptedException {
            return session.doctor(strict);
        }
    }

    record ConfirmNew(Arguments line) implements Unsynced {
        @Override
        public ExitCode perform(Session session) throws CommandFailure {
            return session.confirmNew().run(line);
        }
    }

    record Recover(Arguments line, Terminal terminal) implements Unsynced {
        @Override
        public ExitCode perform(Session session) throws CommandFailure, InterruptedException {
            return new RecoveryCommands(line, terminal).recover(session.tls().secret());
        }
    }

    record Revert(Arguments line, Terminal terminal) implements Unsynced {
        @Override
        public ExitCode perform(Session session) throws CommandFailure {
            return new RecoveryCommands(line, terminal).revert();
        }
    }

    record ChangeAddresses(Arguments line, Terminal terminal) implements Unsynced {
        @Override
        public ExitCode perform(Session session) throws CommandFailure {
            return new RecoveryCommands(line, terminal)
                    .readdress(session.tls().secret() != null || session.tls().local() != null);
        }
    }
}
