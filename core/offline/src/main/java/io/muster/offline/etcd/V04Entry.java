package io.muster.offline.etcd;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;

/// An entry of the log of etcd 0.4.
///
/// @param command its name, such as `etcd:set`
/// @param members the command's members; missing when it has none
record V04Entry(V04Log.End place, String command, JsonNode members) {
    // The original has no limits either.
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build());

    long index() {
        return place.index();
    }

    /// @throws IOException when the bytes are not an entry
    static V04Entry parse(ByteBuffer bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        long index = 0;
        long term = 0;
        String command = "";
        JsonNode members = MissingNode.getInstance();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case 1 -> index = in.readUInt64();
                case 2 -> term = in.readUInt64();
                case 3 -> command = in.readStringRequireUtf8();
                case 4 -> members = JSON.readTree(in.readByteArray());
                default -> in.skipField(tag);
            }
        }
        if (index <= 0 || term < 0 || command.isEmpty()) {
            throw new IOException("it has no index or no command");
        }
        return new V04Entry(V04Log.End.of(index, term), command, members);
    }
}
