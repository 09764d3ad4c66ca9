package io.muster.member.bolt;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.ByteBuffer;

/// The position of a change in etcd's history: a key of the bucket `key`, or a compaction mark.
///
/// @param sub the position among the changes of its revision
public record BoltRevision(long main, int sub, boolean isDeletion) {
    private static final int LENGTH = 2 * Long.BYTES + 1;
    // Leaves room for any number of further changes.
    private static final long MAX_MAIN = Long.MAX_VALUE / 2;

    public static BoltRevision parse(ByteString key) throws InvalidProtocolBufferException {
        boolean isDeletion = key.size() == LENGTH + 1 && key.byteAt(LENGTH) == 't';
        if (key.size() == LENGTH || isDeletion) {
            ByteBuffer bytes = ByteBuffer.wrap(key.toByteArray());
            long main = bytes.getLong();
            byte separator = bytes.get();
            long sub = bytes.getLong();
            if (separator == '_' && main >= 0 && main <= MAX_MAIN && sub >= 0 && sub <= Integer.MAX_VALUE) {
                return new BoltRevision(main, (int) sub, isDeletion);
            }
        }
        throw new InvalidProtocolBufferException("not a revision");
    }

    byte[] bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(isDeletion ? LENGTH + 1 : LENGTH);
        bytes.putLong(main).put((byte) '_').putLong(sub);
        return (isDeletion ? bytes.put((byte) 't') : bytes).array();
    }
}
