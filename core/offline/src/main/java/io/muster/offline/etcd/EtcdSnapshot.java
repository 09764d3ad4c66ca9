package io.muster.offline.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.muster.keyspace.wire.SavedStore;
import io.muster.keyspace.wire.SavedStoreReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A snapshot file whose checksum is right. Its store is read from the file when it is needed, because it may be
/// large.
///
/// @param index the Raft index of its last entry
/// @param term the Raft term of that entry
/// @param store the place of the store in the file
record EtcdSnapshot(Path file, long index, long term, List<Long> voters, List<Long> learners, Part store) {
    /// A part of a file.
    record Part(long offset, long length) {
        InputStream open(Path file) throws IOException {
            InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
            in.skipNBytes(offset);
            return new PartStream(in, length);
        }
    }

    EtcdSnapshot {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }

    /// Opens a file.
    ///
    /// @throws Damage when it is damaged
    static EtcdSnapshot open(Path file) throws IOException {
        Parser parser = new Parser();
        try (InputStream in = Files.newInputStream(file)) {
            parser.read(CodedInputStream.newInstance(in, 1 << 16));
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new Damage(file, "it is no whole snapshot");
        }
        Part content = parser.content;
        Part store = parser.store;
        if (content == null || store == null || parser.checksum != checksum(file, content)) {
            throw new Damage(file, "its checksum is wrong");
        }
        return new EtcdSnapshot(file, parser.index, parser.term, parser.voters, parser.learners, store);
    }

    SavedStore readStore() throws IOException {
        try (InputStream in = store.open(file)) {
            return SavedStoreReader.read(in);
        } catch (IOException e) {
            throw new Damage(file, String.valueOf(e.getMessage()));
        }
    }

    private static int checksum(Path file, Part part) throws IOException {
        CRC32C sum = new CRC32C();
        byte[] piece = new byte[1 << 16];
        try (InputStream in = part.open(file)) {
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                sum.update(piece, 0, count);
            }
        }
        return (int) sum.getValue();
    }

    private static final class Parser {
        private int checksum;
        private long index;
        private long term;
        private final List<Long> voters = new ArrayList<>();
        private final List<Long> learners = new ArrayList<>();
        private @Nullable Part content;
        private @Nullable Part store;

        void read(CodedInputStream in) throws IOException {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case 1 -> checksum = (int) in.readUInt64();
                    case 2 -> content = message(in, this::readContent);
                    default -> in.skipField(tag);
                }
            }
        }

        private void readContent(CodedInputStream in, int field, int tag) throws IOException {
            switch (field) {
                case 1 -> {
                    int length = in.readRawVarint32();
                    store = new Part(in.getTotalBytesRead(), length);
                    in.skipRawBytes(length);
                }
                case 2 -> message(in, this::readMetadata);
                default -> in.skipField(tag);
            }
        }

        private void readMetadata(CodedInputStream in, int field, int tag) throws IOException {
            switch (field) {
                case 1 -> message(in, this::readGroup);
                case 2 -> index = in.readUInt64();
                case 3 -> term = in.readUInt64();
                default -> in.skipField(tag);
            }
        }

        private void readGroup(CodedInputStream in, int field, int tag) throws IOException {
            switch (field) {
                case 1 -> voters.add(in.readUInt64());
                case 2 -> learners.add(in.readUInt64());
                default -> in.skipField(tag);
            }
        }

        private interface Field {
            void read(CodedInputStream in, int field, int tag) throws IOException;
        }

        private static Part message(CodedInputStream in, Field field) throws IOException {
            int length = in.readRawVarint32();
            Part part = new Part(in.getTotalBytesRead(), length);
            int before = in.pushLimit(length);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                field.read(in, WireFormat.getTagFieldNumber(tag), tag);
            }
            in.popLimit(before);
            return part;
        }
    }
}
