package io.muster.keyspace.wire;

import io.muster.keyspace.Command;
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

    private EntryCodec() {}

    public static byte[] encodeBatch(List<Command> commands) {
        return encodeBatch(0, commands);
    }

    /// Encodes a batch, with free room before it.
    ///
    /// @param start the start of the batch in the result; the bytes before it are free
    public static byte[] encodeBatch(int start, List<Command> commands) {
        return new ByteWriter(128)
                .skip(start)
                .octet(version(commands))
                .list(commands, CommandCodec::write)
                .toByteArray();
    }

    /// Reads the bytes of [#encodeBatch].
    ///
    /// @param start the start of the batch
    /// @throws MalformedBytesException when the bytes are not a batch
    public static List<Command> decodeBatch(byte[] bytes, int start) {
        var in = new ByteReader("batch of commands", bytes, start);
        in.version(VERSION, TAKEN_OVER);
        List<Command> commands = List.copyOf(in.list(CommandCodec::read));
        in.end();
        return commands;
    }

    /// Whether a batch with this first byte contains a [Command.SetClock].
    public static boolean setsClock(byte first) {
        return first == WITH_CLOCK;
    }

    private static int version(List<Command> commands) {
        int version = VERSION;
        for (Command command : commands) {
            if (command instanceof Command.AsOf || command instanceof Command.Adopt) {
                return TAKEN_OVER;
            }
            version = command instanceof Command.SetClock ? WITH_CLOCK : version;
        }
        return version;
    }
}
