package io.muster.offline.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.List;

/// A change of the members in the Raft log.
///
/// @param kind [#ADD], [#REMOVE], [#UPDATE] or [#ADD_LEARNER]
/// @param promotes whether it makes a voter of a learner
record MemberEntry(int kind, long member, List<String> peerUrls, boolean promotes) {
    static final int ADD = 0;
    static final int REMOVE = 1;
    static final int UPDATE = 2;
    static final int ADD_LEARNER = 3;

    static MemberEntry parse(ByteString bytes) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        int kind = ADD;
        long member = 0;
        String context = "";
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case 2 -> kind = in.readInt32();
                case 3 -> member = in.readUInt64();
                case 4 -> context = in.readStringRequireUtf8();
                default -> in.skipField(tag);
            }
        }
        if (kind < ADD || kind > ADD_LEARNER) {
            throw new IOException("a change of the members of unknown kind " + kind);
        }
        if (context.isEmpty()) {
            return new MemberEntry(kind, member, List.of(), false);
        }
        JsonNode info = SystemJson.parse(context);
        return new MemberEntry(
                kind,
                member,
                SystemJson.texts(info.path("peerURLs")),
                info.path("isPromote").asBoolean());
    }
}
