package io.muster.backup.format;

import io.muster.common.tls.Digests;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;

/// What surrounds the content of a head, of changes and of a snapshot's label: the format number and the object's
/// name before it, and a SHA-256 after it.
final class Envelope {
    static final int FIRST_FORMAT = 1;
    static final int FORMAT = 2;

    private static final int HASH_BYTES = 32;

    interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private Envelope() {}

    static byte[] bytes(int format, String name, Content content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        write(format, name, content, bytes);
        return bytes.toByteArray();
    }

    static void write(String name, Content content, OutputStream to) throws IOException {
        write(FORMAT, name, content, to);
    }

    static void write(int format, String name, Content content, OutputStream to) throws IOException {
        MessageDigest digest = Digests.sha256();
        var out = new DataOutputStream(new BufferedOutputStream(new DigestOutputStream(to, digest)));
        out.writeInt(format);
        out.writeUTF(name);
        content.writeTo(out);
        out.flush();
        to.write(digest.digest());
    }

    /// Verifies an object, and returns its content.
    static DataInputStream open(String name, byte[] bytes) throws IOException {
        int length = Math.max(0, bytes.length - HASH_BYTES);
        MessageDigest digest = Digests.sha256();
        digest.update(bytes, 0, length);
        if (!MessageDigest.isEqual(digest.digest(), Arrays.copyOfRange(bytes, length, bytes.length))) {
            throw new DamagedObject(name, "is damaged: its checksum does not match");
        }
        var in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length));
        int format = in.readInt();
        if (format < FIRST_FORMAT || format > FORMAT) {
            throw new IOException("the object " + name + " has format " + format + ", but this version reads formats "
                    + FIRST_FORMAT + " to " + FORMAT + "; use the version that wrote it");
        }
        String original = in.readUTF();
        if (!original.equals(name)) {
            throw new DamagedObject(name, "is a copy of " + original);
        }
        return in;
    }
}
