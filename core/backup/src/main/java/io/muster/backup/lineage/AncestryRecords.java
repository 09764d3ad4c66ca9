package io.muster.backup.lineage;

import io.muster.backup.format.AppendOnly;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.ObjectStore;
import io.muster.member.backup.BackupKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The objects in each timeline's folder `lineage`. They are named by their hash, so they never change, and each is
/// read once. With a key they are signed, but not encrypted, because a listing needs no key. For one thread.
public final class AncestryRecords {
    private static final int MAX_BYTES = 1 << 20;
    private static final int NAME_DIGITS = 32;
    private static final String SIGNATURE = "hmac=";

    private final ObjectStore store;
    private final Optional<BackupKey> key;
    private final Map<String, Stored> known = new HashMap<>();

    private record Stored(String timeline, Ancestry ancestry, boolean signed) {}

    public AncestryRecords(ObjectStore store, Optional<BackupKey> key) {
        this.store = store;
        this.key = key;
    }

    /// The sum of a timeline's sound records.
    ///
    /// @param encrypted with a key, only signed records can say something of these timelines
    Ancestry read(TimelineId timeline, Set<TimelineId> encrypted) throws IOException {
        Ancestry sum = Ancestry.UNKNOWN;
        for (Stored stored : sound(timeline).values()) {
            if (stored.signed || key.isEmpty()) {
                sum = sum.plus(stored.ancestry);
            } else if (!encrypted.contains(timeline)) {
                sum = sum.plus(stored.ancestry.only(other -> !encrypted.contains(other)));
            }
        }
        return sum;
    }

    /// Replaces a timeline's records with one new record, so that a restore needs no object older than its snapshot.
    public void renew(TimelineId timeline, Instant now) throws IOException {
        Map<String, Stored> old = sound(timeline);
        old.values().removeIf(stored -> !stored.signed && key.isPresent());
        if (old.isEmpty()) {
            return;
        }
        String renewed = add(
                timeline, old.values().stream().map(Stored::ancestry).reduce(Ancestry.UNKNOWN, Ancestry::plus), now);
        old.remove(renewed);
        try {
            for (String name : old.keySet()) {
                store.delete(name);
            }
        } catch (IOException e) {
            // A write-once target keeps them, and they say nothing else.
        }
    }

    // By name. A renewal may replace the records between the listing and the downloads.
    private Map<String, Stored> sound(TimelineId timeline) throws IOException {
        List<String> names = names(timeline);
        if (!downloadAll(names)) {
            List<String> again = names(timeline);
            if (!again.equals(names)) {
                names = again;
                var _ = downloadAll(names);
            }
        }
        Map<String, Stored> sound = new TreeMap<>();
        for (String name : names) {
            Stored stored = known.get(name);
            if (stored != null && stored.timeline.equals(timeline.toString())) {
                sound.put(name, stored);
            }
        }
        return sound;
    }

    private boolean downloadAll(List<String> names) throws IOException {
        for (String name : names) {
            if (!known.containsKey(name)) {
                download(name).ifPresent(stored -> known.put(name, stored));
            }
        }
        return known.keySet().containsAll(names);
    }

    /// Adds a record, and returns its name.
    ///
    /// @param now keeps it from having the name of a damaged one, which the target may refuse to replace
    public String add(TimelineId timeline, Ancestry ancestry, Instant now) throws IOException {
        String content = ancestry.addTo(
                        new FactLines().add("timeline", timeline).add("time", now))
                .toText();
        String text = content + signature(content);
        String name = folder(timeline) + FactLines.hash(text).substring(0, NAME_DIGITS);
        AppendOnly.put(store, name, text.getBytes(StandardCharsets.UTF_8));
        // The writer goes by what it has proved, and would not notice that a restore cannot find it.
        if (!names(timeline).contains(name)) {
            throw new IOException("the target has accepted the object " + name + ", but does not list it");
        }
        return name;
    }

    public boolean exist(TimelineId timeline) throws IOException {
        return !names(timeline).isEmpty();
    }

    public void deleteAll(TimelineId timeline) throws IOException {
        for (String name : names(timeline)) {
            store.delete(name);
        }
    }

    private List<String> names(TimelineId timeline) throws IOException {
        List<String> names = new ArrayList<>();
        store.list(folder(timeline), "0", "g", (name, _) -> {
            if (name.length() == NAME_DIGITS) {
                names.add(folder(timeline) + name);
            }
        });
        return names.stream().sorted().toList();
    }

    private Optional<Stored> download(String name) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try {
            store.get(name, in -> bytes.write(in.readNBytes(MAX_BYTES)));
            String text = bytes.toString(StandardCharsets.UTF_8);
            int end = text.contains(SIGNATURE) ? text.indexOf(SIGNATURE) : text.length();
            String content = text.substring(0, end);
            FactLines facts = FactLines.parse(content);
            boolean signed = MessageDigest.isEqual(
                    text.substring(end).getBytes(StandardCharsets.UTF_8),
                    signature(content).getBytes(StandardCharsets.UTF_8));
            return facts.first("timeline").map(subject -> new Stored(subject, Ancestry.from(facts), signed));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            // Without it, less is proved. The timeline's members write it again.
            return Optional.empty();
        }
    }

    private String signature(String content) {
        if (key.isEmpty()) {
            return "";
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            String secret = "muster backup lineage " + new String(key.get().passphrase());
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            return SIGNATURE + HexFormat.of().formatHex(mac.doFinal(content.getBytes(StandardCharsets.UTF_8))) + "\n";
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no HmacSHA256", e);
        }
    }

    private static String folder(TimelineId timeline) {
        return timeline.folder() + "/lineage/";
    }
}
