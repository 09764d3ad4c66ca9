package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteWriter;
import io.muster.common.bytes.Encodable;
import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterRecord;
import java.util.List;

/// The encoding of a batch of commands, in the log and on its way to the leader.
/// The first byte is the format's version. Within one format, a number never changes its meaning.
public final class EntryCodec {
    private static final int VERSION = 1;

    /// The first format with [Command.SetClock]. Only entries with this command use it, so members with a
    /// build that cannot read it can follow until then.
    private static final int WITH_CLOCK = 2;

    /// The first format with [Command.AsOf] and [Command.Adopt]. Only entries that were taken over from another
    /// etcd use it.
    private static final int TAKEN_OVER = 3;

    /// The formats of entries with a command that needs cluster version 2, without and with [Command.SetClock].
    private static final int CLUSTER_2 = 4;

    private static final int CLUSTER_2_WITH_CLOCK = 5;

    /// The same for cluster version 3.
    private static final int CLUSTER_3 = 6;

    private static final int CLUSTER_3_WITH_CLOCK = 7;

    /// The same for cluster version 4.
    private static final int CLUSTER_4 = 8;

    private static final int CLUSTER_4_WITH_CLOCK = 9;

    /// The same for cluster version 5.
    private static final int CLUSTER_5 = 10;

    private static final int CLUSTER_5_WITH_CLOCK = 11;

    private static final int USUAL_COMMAND_BYTES = 96;

    private EntryCodec() {}

    public static byte[] encodeBatch(List<Command> commands) {
        return encodeBatch(0, commands);
    }

    /// Encodes a batch, with free room before it.
    ///
    /// @param start the start of the batch in the result; the bytes before it are free
    public static byte[] encodeBatch(int start, List<Command> commands) {
        return new ByteWriter(expectedBytes(start, commands))
                .skip(start)
                .octet(version(commands))
                .list(commands, CommandCodec::write)
                .finish();
    }

    /// Reads the bytes of [#encodeBatch]. The v3 commands share them.
    ///
    /// @param start the start of the batch
    /// @throws MalformedBytesException when the bytes are not a batch
    public static List<Command> decodeBatch(byte[] bytes, int start) {
        var in = new ByteReader("batch of commands", bytes, start);
        in.version(VERSION, CLUSTER_5_WITH_CLOCK);
        List<Command> commands = List.copyOf(in.list(CommandCodec::read));
        in.end();
        return commands;
    }

    /// Whether a batch with this first byte contains a [Command.SetClock].
    public static boolean setsClock(byte first) {
        return first == WITH_CLOCK
                || first == CLUSTER_2_WITH_CLOCK
                || first == CLUSTER_3_WITH_CLOCK
                || first == CLUSTER_4_WITH_CLOCK
                || first == CLUSTER_5_WITH_CLOCK;
    }

    // Exact for v3 commands, so that their values are copied only once.
    private static int expectedBytes(int start, List<Command> commands) {
        long bytes = start + 1L + ByteWriter.sizeOfNumber(commands.size());
        for (Command command : commands) {
            bytes += command instanceof Command.V3(Encodable content)
                    ? 1L + ByteWriter.sizeOfNumber(content.size()) + content.size()
                    : USUAL_COMMAND_BYTES;
        }
        return Math.toIntExact(bytes);
    }

    private static int version(List<Command> commands) {
        boolean clock = false;
        int needed = ClusterRecord.FIRST_VERSION;
        for (Command command : commands) {
            if (command instanceof Command.AsOf || command instanceof Command.Adopt) {
                return TAKEN_OVER;
            }
            clock |= command instanceof Command.SetClock;
            needed = Math.max(needed, command.clusterVersion());
        }
        return switch (needed) {
            case ClusterRecord.FIRST_VERSION -> clock ? WITH_CLOCK : VERSION;
            case 2 -> clock ? CLUSTER_2_WITH_CLOCK : CLUSTER_2;
            case 3 -> clock ? CLUSTER_3_WITH_CLOCK : CLUSTER_3;
            case 4 -> clock ? CLUSTER_4_WITH_CLOCK : CLUSTER_4;
            default -> clock ? CLUSTER_5_WITH_CLOCK : CLUSTER_5;
        };
    }
}
