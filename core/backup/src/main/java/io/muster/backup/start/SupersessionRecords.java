package io.muster.backup.start;

import io.muster.backup.format.AppendOnly;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.store.UnreadableObject;
import io.muster.common.tls.Digests;
import io.muster.member.backup.BackupKey;
import io.muster.member.backup.Supersession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The folder `superseded` of a target. Each record is a text object that is never changed or deleted.
///
/// Its name is a hash of its text, or with a backup key, an HMAC. An object with another name counts as
/// absent, so nobody without the key can stop a cluster. For one thread at a time.
public final class SupersessionRecords {
    private static final String FOLDER = "superseded/";
    private static final int MAX_BYTES = 1024;
    private static final Pattern TEXT =
            Pattern.compile("format=1\nhistory=(\\p{XDigit}{1,16})\nsuccessor=(\\p{XDigit}{1,16})\n");

    private final ObjectStore store;
    private final Optional<BackupKey> key;
    private final Map<String, Supersession> verified = new HashMap<>();
    // The copies for members without the key, which need not be read again.
    private final Set<String> unsigned = new HashSet<>();

    public SupersessionRecords(ObjectStore store, Optional<BackupKey> key) {
        this.store = store;
        this.key = key;
    }

    /// The valid records, in the order of their names.
    public List<Supersession> all() throws IOException {
        SortedSet<String> names = new TreeSet<>();
        store.list(FOLDER, "0", "g", (name, size) -> {
            if (size <= MAX_BYTES && name.matches("[0-9a-f]{64}")) {
                names.add(name);
            }
        });
        for (String name : names) {
            if (!verified.containsKey(name) && !unsigned.contains(name)) {
                read(name).ifPresent(record -> verified.put(name, record));
            }
        }
        return names.stream().filter(verified::containsKey).map(verified::get).toList();
    }

    /// Returns once the record can be read from the target.
    public void add(Supersession record) throws IOException {
        if (all().contains(record)) {
            return;
        }
        byte[] text = ("format=1\nhistory=" + Long.toHexString(record.history()) + "\nsuccessor="
                        + Long.toHexString(record.successor()) + "\n")
                .getBytes(StandardCharsets.UTF_8);
        if (key.isPresent()) {
            // An old machine may have the settings from before the key was added.
            new SupersessionRecords(store, Optional.empty()).add(record);
        }
        String name = FOLDER + nameOf(text);
        AppendOnly.put(store, name, text);
        if (!all().contains(record)) {
            throw new IOException("the object " + name + " was written, but cannot be read back");
        }
    }

    /// Writes the records again, so that a lifecycle rule does not archive them while a successor runs.
    public void renew() throws IOException {
        var _ = all();
        for (String name : new TreeSet<>(
                Stream.concat(verified.keySet().stream(), unsigned.stream()).toList())) {
            var bytes = new ByteArrayOutputStream();
            store.get(FOLDER + name, in -> bytes.write(in.readNBytes(MAX_BYTES)));
            store.put(FOLDER + name, bytes::writeTo);
        }
    }

    private Optional<Supersession> read(String name) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try {
            store.get(FOLDER + name, in -> bytes.write(in.readNBytes(MAX_BYTES)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (UnreadableObject e) {
            if (!e.isArchived()) {
                throw e;
            }
            // No successor has renewed the record for days. The heartbeat has it too.
            return Optional.empty();
        }
        if (!nameOf(bytes.toByteArray()).equals(name)) {
            if (hashOf(bytes.toByteArray()).equals(name)) {
                unsigned.add(name);
            }
            return Optional.empty();
        }
        Matcher fields = TEXT.matcher(bytes.toString(StandardCharsets.UTF_8));
        if (!fields.matches()) {
            throw new IOException("the object " + FOLDER + name + " has a later format; use the version that wrote it");
        }
        return Optional.of(new Supersession(
                Long.parseUnsignedLong(fields.group(1), 16), Long.parseUnsignedLong(fields.group(2), 16)));
    }

    private static String hashOf(byte[] text) {
        return HexFormat.of().formatHex(Digests.sha256().digest(text));
    }

    private String nameOf(byte[] text) {
        if (key.isEmpty()) {
            return hashOf(text);
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            String secret = "muster supersession " + String.valueOf(key.get().passphrase());
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            return HexFormat.of().formatHex(mac.doFinal(text));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has HmacSHA256", e);
        }
    }
}
