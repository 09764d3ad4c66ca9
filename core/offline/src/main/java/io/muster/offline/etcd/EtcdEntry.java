package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/// An entry of the Raft log.
///
/// @param type [#REQUEST] or [#MEMBERS]
/// @param data empty for the first entry of a leader
record EtcdEntry(int type, long term, long index, ByteString data) {
    static final int REQUEST = 0;
    static final int MEMBERS = 1;

    static EtcdEntry parse(ByteString bytes) throws IOException {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        int type = REQUEST;
        long term = 0;
        long index = 0;
        ByteString data = ByteString.EMPTY;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case 1 -> type = in.readInt32();
                case 2 -> term = in.readInt64();
                case 3 -> index = in.readInt64();
                case 4 -> data = in.readBytes();
                default -> in.skipField(tag);
            }
        }
        if (type != REQUEST && type != MEMBERS) {
            throw new IOException("an entry of unknown type " + type + "; only logs of etcd 2.0 to 3.6 can be read");
        }
        return new EtcdEntry(type, term, index, data);
    }
}
