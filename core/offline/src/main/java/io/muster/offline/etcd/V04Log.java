package io.muster.offline.etcd;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log of a machine of etcd 0.4. Each entry follows its length: eight characters in hex, padded with blanks,
/// and a newline.
///
/// There are no checksums. So an entry that cannot be read counts as the torn end of the log when no other follows,
/// and otherwise as damage.
final class V04Log {
    private static final Logger LOG = LoggerFactory.getLogger(V04Log.class);
    private static final int PREFIX = 9;

    private final Path path;
    private final MemorySegment bytes;
    private End last;

    private V04Log(Path path, MemorySegment bytes, End begin) {
        this.path = path;
        this.bytes = bytes;
        this.last = begin;
    }

    /// The receiver of entries, in order and without a gap.
    @FunctionalInterface
    interface Taker {
        void take(V04Entry entry) throws IOException;
    }

    /// The place of an entry. Terms begin with 0 in etcd 0.4, and with 1 here.
    record End(long index, long term) {
        /// The place before the first entry.
        static final End NONE = new End(0, 0);

        static End of(long index, long originalTerm) {
            return new End(index, originalTerm + 1);
        }
    }

    /// Reads the entries after `begin`.
    ///
    /// @return the place of the last entry
    /// @throws Damage when the log is damaged, or begins later
    static End read(Path path, End begin, Taker taker) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ);
                Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
            V04Log log = new V04Log(path, bytes, begin);
            log.read(taker);
            return log.last;
        }
    }

    private void read(Taker taker) throws IOException {
        long position = 0;
        while (position < bytes.byteSize()) {
            Placed placed = entryAt(position);
            if (placed == null) {
                if (isEntryAfter(position)) {
                    throw new Damage(path, position, "there is no entry, but others follow");
                }
                LOG.warn(
                        "the last {} bytes of {} are an entry that was not finished; they are ignored",
                        bytes.byteSize() - position,
                        path);
                return;
            }
            V04Entry entry = placed.entry();
            if (entry.index() > last.index() + 1) {
                throw new Damage(path, position, "entry " + entry.index() + " follows entry " + last.index());
            }
            if (entry.index() == last.index() + 1) {
                take(entry, position, taker);
            }
            position = placed.end();
        }
    }

    private void take(V04Entry entry, long position, Taker taker) throws IOException {
        try {
            taker.take(entry);
        } catch (IOException | IllegalArgumentException e) {
            throw new Damage(path, position, "entry " + entry.index() + " is unusable: " + e.getMessage());
        }
        last = entry.place();
    }

    private record Placed(V04Entry entry, long end) {}

    private @Nullable Placed entryAt(long position) {
        int length = lengthAt(position);
        long start = position + PREFIX;
        if (length <= 0 || length > bytes.byteSize() - start) {
            return null;
        }
        try {
            return new Placed(V04Entry.parse(bytes.asSlice(start, length).asByteBuffer()), start + length);
        } catch (IOException e) {
            return null;
        }
    }

    /// The length in front of an entry; -1 when there is none.
    private int lengthAt(long position) {
        if (position + PREFIX > bytes.byteSize() || bytes.get(JAVA_BYTE, position + PREFIX - 1) != '\n') {
            return -1;
        }
        long length = 0;
        for (int i = 0; i < PREFIX - 1; i++) {
            byte character = bytes.get(JAVA_BYTE, position + i);
            int digit = Character.digit(character, 16);
            if (digit < 0 && (character != ' ' || length > 0)) {
                return -1;
            }
            length = length * 16 + Math.max(digit, 0);
        }
        return length > Integer.MAX_VALUE ? -1 : (int) length;
    }

    // What follows a torn entry is part of it.
    private boolean isEntryAfter(long position) {
        for (long next = position + 1; next <= bytes.byteSize() - PREFIX; next++) {
            if (lengthAt(next) > 0) {
                Placed found = entryAt(next);
                if (found != null && found.entry().index() > last.index()) {
                    return true;
                }
            }
        }
        return false;
    }
}
