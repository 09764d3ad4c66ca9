package io.muster.consensus;

import io.muster.keyspace.Command;
import io.muster.keyspace.wire.EntryCodec;
import io.muster.keyspace.wire.MalformedBytesException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operation of an entry of the Raft log. It is encoded once, and the disk and the links carry the same
/// bytes. The first byte is the kind.
public sealed interface Operation permits Operation.NewTerm, Operation.Batch, GroupChangeEntry {
    byte NEW_TERM = 0;
    byte BATCH = 1;
    byte GROUP = 2;

    /// The encoded bytes. Do not modify them.
    byte[] encoded();

    /// Reads the bytes of [#encoded].
    ///
    /// @throws IllegalArgumentException when the bytes are not an operation
    static Operation decode(byte[] encoded) {
        if (encoded.length == 1 && encoded[0] == NEW_TERM) {
            return NewTerm.INSTANCE;
        }
        if (encoded.length > Batch.HEADER && encoded[0] == BATCH) {
            return new Batch(encoded, null);
        }
        if (encoded.length > 0 && encoded[0] == GROUP) {
            return GroupChangeEntry.decode(encoded);
        }
        throw new IllegalArgumentException(encoded.length + " bytes that are no operation");
    }

    /// The first entry of each term, which commits the entries before it. It changes nothing.
    enum NewTerm implements Operation {
        INSTANCE;

        @Override
        public byte[] encoded() {
            return new byte[] {NEW_TERM};
        }
    }

    /// Commands that one member has encoded together, with the time stamp that the leader adds.
    final class Batch implements Operation {
        private static final int HEADER = 1 + 8 + 8 + 8 + 4;
        // A larger batch from another member is decoded again, so that it waits for its commit only once in memory.
        private static final int KEPT_DECODED_BYTES = 4 << 20;

        private final byte[] encoded;
        private final long origin;
        private final long number;

        // Kept from the creation of the batch until it is applied, so that only followers decode it.
        private @Nullable List<Command> commands;

        private Batch(byte[] encoded, @Nullable List<Command> commands) {
            this.encoded = encoded;
            this.commands = commands;
            ByteBuffer header = ByteBuffer.wrap(encoded);
            this.origin = header.getLong(1);
            this.number = header.getLong(9);
        }

        /// A batch of commands from clients.
        ///
        /// @param origin the member whose clients wait for the outcome
        /// @param number the number of the batch on that member
        public static Batch of(long origin, long number, List<Command> commands) {
            byte[] encoded = headed(origin, number, EntryCodec.encodeBatch(HEADER, commands));
            for (Command command : commands) {
                // Decoding gives it a part of these bytes. Otherwise it would be encoded once more.
                if (command instanceof Command.V3) {
                    return new Batch(encoded, null);
                }
            }
            return new Batch(encoded, commands);
        }

        /// A batch that another member has encoded. It is decoded at once, because a fault while it is
        /// applied would stop every member.
        ///
        /// @param commands the commands as [EntryCodec] encodes them
        public static Batch received(long origin, long number, ByteBuffer commands) {
            byte[] encoded = new byte[HEADER + commands.remaining()];
            commands.get(encoded, HEADER, commands.remaining());
            List<Command> decoded = EntryCodec.decodeBatch(encoded, HEADER);
            return new Batch(headed(origin, number, encoded), encoded.length > KEPT_DECODED_BYTES ? null : decoded);
        }

        private static byte[] headed(long origin, long number, byte[] encoded) {
            ByteBuffer.wrap(encoded).put(BATCH).putLong(origin).putLong(number);
            return encoded;
        }

        /// Adds the time stamp, before the batch is appended to the log.
        Batch at(Instant time) {
            ByteBuffer.wrap(encoded).putLong(17, time.getEpochSecond()).putInt(25, time.getNano());
            return this;
        }

        @Override
        public byte[] encoded() {
            return encoded;
        }

        public long origin() {
            return origin;
        }

        public long number() {
            return number;
        }

        public Instant time() {
            ByteBuffer bytes = ByteBuffer.wrap(encoded);
            return Instant.ofEpochSecond(bytes.getLong(17), bytes.getInt(25));
        }

        /// Tells this batch from one that another log has at the same index.
        public long fingerprint() {
            ByteBuffer bytes = ByteBuffer.wrap(encoded);
            return number() ^ (bytes.getLong(17) << 32) ^ bytes.getInt(25);
        }

        boolean setsClock() {
            return EntryCodec.setsClock(encoded[HEADER]);
        }

        /// The commands. They can be taken only once, to apply them; the log keeps only the bytes.
        public List<Command> takeCommands() {
            List<Command> known = commands;
            commands = null;
            if (known != null) {
                return known;
            }
            try {
                return EntryCodec.decodeBatch(encoded, HEADER);
            } catch (MalformedBytesException | BufferUnderflowException | DateTimeException e) {
                throw new IllegalStateException(
                        "batch " + number() + " of member " + Long.toHexString(origin()) + " is malformed", e);
            }
        }
    }
}
