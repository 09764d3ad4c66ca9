package io.muster.mvcc.disk;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The list with which a checkpoint's bytes begin: its own length, then the name and size of each file. The bytes of
/// the files follow in that order.
record CheckpointContents(List<Entry> files) {
    private static final Pattern NAME = Pattern.compile("CURRENT|MANIFEST-\\d{1,20}|\\d{1,20}\\.(sst|blob)");
    private static final int MAX_BYTES = 16 << 20;

    record Entry(String name, long size) {}

    /// Whether a database needs this file. No other name is accepted from a peer.
    static boolean isNeeded(String name) {
        return NAME.matcher(name).matches();
    }

    /// The length of the list that begins with these four bytes; 0 if no list does.
    static int lengthOf(byte[] beginning) {
        int length = ByteBuffer.wrap(beginning).getInt();
        return length > Integer.BYTES && length <= MAX_BYTES ? length : 0;
    }

    /// Empty if the list is malformed.
    static Optional<CheckpointContents> decode(byte[] bytes) {
        if (bytes.length < Integer.BYTES || lengthOf(bytes) != bytes.length) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(Integer.BYTES);
        List<Entry> files = new ArrayList<>();
        try {
            while (in.hasRemaining()) {
                byte[] name = new byte[Byte.toUnsignedInt(in.get())];
                in.get(name);
                files.add(new Entry(new String(name, StandardCharsets.US_ASCII), in.getLong()));
            }
        } catch (BufferUnderflowException _) {
            return Optional.empty();
        }
        boolean valid = files.stream().allMatch(file -> isNeeded(file.name) && file.size > 0);
        return valid ? Optional.of(new CheckpointContents(files)) : Optional.empty();
    }

    byte[] encode() {
        int length = Integer.BYTES
                + files.stream()
                        .mapToInt(file -> 1 + file.name.length() + Long.BYTES)
                        .sum();
        ByteBuffer out = ByteBuffer.allocate(length).putInt(length);
        for (Entry file : files) {
            out.put((byte) file.name.length());
            out.put(file.name.getBytes(StandardCharsets.US_ASCII)).putLong(file.size);
        }
        return out.array();
    }
}
