package io.muster.backup.format;

import io.muster.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The claims to one timeline's folder. Each names the entry and the key with which a member wants to begin there.
///
/// A member adds its claim, and may begin only if a listing then has no other. Claims stay as long as the timeline,
/// so only the first one to arrive is ever alone. A late one changes nothing, because readers ignore them all.
public record ClaimFolder(ObjectStore store, TimelineId id) {
    /// The name of the claim for a first head. Logs that have the same one are equal up to that head.
    public static String nameFor(Head first) {
        return BackupObject.sortKey(first.index())
                + String.format(Locale.ROOT, "-%016x", first.fingerprint())
                + (first.keyId().isEmpty() ? "" : "-" + first.keyId());
    }

    /// In ascending order.
    public List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        store.list(folder(), "0", "a", (name, _) -> names.add(name));
        return names.stream().sorted().toList();
    }

    /// Returns the names of all claims afterwards.
    public List<String> add(String name) throws IOException {
        String object = folder() + name;
        AppendOnly.put(store, object, Envelope.bytes(Envelope.FORMAT, object, _ -> {}));
        List<String> names = names();
        if (!names.contains(name)) {
            throw new IOException("the target has accepted the object " + object + ", but does not list it");
        }
        return names;
    }

    void deleteAll() throws IOException {
        for (String name : names()) {
            store.delete(folder() + name);
        }
    }

    private String folder() {
        return id.folder() + "/claims/";
    }
}
