package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/// A record of the log.
///
/// @param kind one of the constants here
/// @param checksum of all contents up to this one
/// @param content a message, whose form depends on the kind
record WalRecord(int kind, int checksum, ByteString content) {
    static final int IDENTITY = 1;
    static final int ENTRY = 2;
    static final int STATE = 3;
    static final int CHECKSUM = 4;
    static final int SNAPSHOT = 5;

    static WalRecord parse(byte[] bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        // the content need not be copied, because nobody else has the bytes
        in.enableAliasing(true);
        int kind = 0;
        int checksum = 0;
        ByteString content = ByteString.EMPTY;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case 1 -> kind = (int) in.readInt64();
                case 2 -> checksum = (int) in.readInt64();
                case 3 -> content = in.readBytes();
                default -> in.skipField(tag);
            }
        }
        return new WalRecord(kind, checksum, content);
    }
}
