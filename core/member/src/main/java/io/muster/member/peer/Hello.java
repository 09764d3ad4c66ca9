package io.muster.member.peer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// The first bytes on a link, from the member that opened it: its identity, its addresses and the member that
/// it wants to reach. The response is one byte. After [#WELCOME], acknowledgements and frames follow
/// ([ReturnReader]). After [#REFUSED] or [#GONE], a two-byte length and the reason as text follow.
///
/// @param peerUrls the sender's addresses, for a receiver that was away while the members changed and does
///     not know it
record Hello(int format, long clusterId, long from, long to, List<String> peerUrls) {
    /// No HTTP request starts with these bytes.
    static final long MAGIC = 0x4d55_5354_4552_0d0aL; // "MUSTER\r\n"

    /// The format of the frames. Members with different formats cannot communicate.
    static final int FORMAT = 2;

    static final byte WELCOME = 0;
    static final byte REFUSED = 1;

    /// The sender has been removed from the cluster permanently.
    static final byte GONE = 2;

    /// The size of the part that is the same in every format.
    static final int FIXED_SIZE = 36;

    static final int URLS_MAX = 1 << 13;

    private static final String OTHER_CLUSTER = "belongs to cluster ";
    private static final String OTHER_MEMBER = "looks for member ";

    Hello {
        peerUrls = List.copyOf(peerUrls);
    }

    ByteBuffer encode() {
        byte[] urls = String.join(",", peerUrls).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(FIXED_SIZE + 2 + urls.length)
                .putLong(MAGIC)
                .putInt(format)
                .putLong(clusterId)
                .putLong(from)
                .putLong(to)
                .putShort((short) urls.length)
                .put(urls)
                .flip();
    }

    /// Reads the hello at the buffer's position, including its magic; empty when more bytes are needed.
    ///
    /// @throws IllegalArgumentException when it is malformed
    static Optional<Hello> read(ByteBuffer buffer) {
        int start = buffer.position();
        if (buffer.remaining() < FIXED_SIZE) {
            return Optional.empty();
        }
        int format = buffer.getInt(start + 8);
        byte[] urls = new byte[0];
        if (format == FORMAT) {
            if (buffer.remaining() < FIXED_SIZE + 2) {
                return Optional.empty();
            }
            int length = Short.toUnsignedInt(buffer.getShort(start + FIXED_SIZE));
            if (length > URLS_MAX) {
                throw new IllegalArgumentException("hello with " + length + " bytes of peer URLs");
            }
            if (buffer.remaining() < FIXED_SIZE + 2 + length) {
                return Optional.empty();
            }
            urls = new byte[length];
            buffer.get(start + FIXED_SIZE + 2, urls);
            buffer.position(start + FIXED_SIZE + 2 + length);
        } else {
            buffer.position(start + FIXED_SIZE);
        }
        String text = new String(urls, StandardCharsets.UTF_8);
        return Optional.of(new Hello(
                format,
                buffer.getLong(start + 12),
                buffer.getLong(start + 20),
                buffer.getLong(start + 28),
                text.isEmpty() ? List.of() : List.of(text.split(","))));
    }

    /// Whether a reason of [#objection] says that the hello has reached another member than it was meant for.
    static boolean isMisdirected(String reason) {
        return reason.startsWith(OTHER_CLUSTER) || reason.startsWith(OTHER_MEMBER);
    }

    /// Whether a text contains the objection to a member of another cluster.
    static boolean namesOtherCluster(String text) {
        return text.contains(OTHER_CLUSTER);
    }

    /// Whether the objection is that the sender expects another member of this cluster at this address.
    static boolean isForOtherMember(String objection) {
        return objection.startsWith(OTHER_MEMBER);
    }

    /// The reason why the member `self` of `cluster` must refuse the hello; empty when there is none.
    String objection(long cluster, long self) {
        if (format != FORMAT) {
            return "speaks link format " + format + ", member " + Long.toHexString(self) + " speaks " + FORMAT;
        }
        if (clusterId != cluster) {
            return OTHER_CLUSTER + Long.toHexString(clusterId) + ", member " + Long.toHexString(self)
                    + " belongs to cluster " + Long.toHexString(cluster);
        }
        if (to != self) {
            return OTHER_MEMBER + Long.toHexString(to) + ", this is member " + Long.toHexString(self);
        }
        return "";
    }
}
