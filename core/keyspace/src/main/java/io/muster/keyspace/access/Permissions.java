package io.muster.keyspace.access;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The patterns of the keys that may be read and written. A pattern is a key, or the beginning of keys if it
/// ends with `*`. It is compared with the path as the client wrote it, including a slash at its end.
///
/// @param read null when it was never set; responses then show `null` instead of `[]`
/// @param write like `read`
public record Permissions(
        @Nullable List<String> read, @Nullable List<String> write) {
    static final Permissions ALL = new Permissions(List.of("/*"), List.of("/*"));

    /// Both spellings of [#ALL]. Early releases of etcd 2 gave the guest role `*`, which migrated clusters still have.
    static final Permissions ALL_IN_ANY_SPELLING = new Permissions(List.of("/*", "*"), List.of("/*", "*"));

    /// No permissions at all.
    public static final Permissions NONE = new Permissions(null, null);

    public Permissions {
        read = read == null ? null : List.copyOf(read);
        write = write == null ? null : List.copyOf(write);
    }

    /// Whether there are no patterns.
    public boolean isEmpty() {
        return reading().isEmpty() && writing().isEmpty();
    }

    boolean allow(String path, boolean writes) {
        for (String pattern : writes ? writing() : reading()) {
            if (covers(pattern, path) || (!pattern.isEmpty() && pattern.equals(path))) {
                return true;
            }
        }
        return false;
    }

    /// Whether all keys that begin with the path are allowed, which requires a pattern with `*`.
    boolean allowAllBelow(String path, boolean writes) {
        for (String pattern : writes ? writing() : reading()) {
            if (covers(pattern, path)) {
                return true;
            }
        }
        return false;
    }

    /// These permissions and the granted ones, in order.
    ///
    /// @param onDuplicate called with the first pattern that exists already, as `read permission /a`
    Permissions with(Permissions granted, Consumer<String> onDuplicate) {
        return new Permissions(
                union("read", reading(), granted.reading(), onDuplicate),
                union("write", writing(), granted.writing(), onDuplicate));
    }

    /// These permissions without the revoked ones, in order. Unknown patterns are ignored.
    Permissions without(Permissions revoked) {
        return new Permissions(difference(reading(), revoked.reading()), difference(writing(), revoked.writing()));
    }

    /// The patterns of readable keys; empty when they were never set.
    public List<String> reading() {
        return read == null ? List.of() : read;
    }

    /// The patterns of writable keys; empty when they were never set.
    public List<String> writing() {
        return write == null ? List.of() : write;
    }

    private static boolean covers(String pattern, String path) {
        return pattern.endsWith("*") && path.regionMatches(0, pattern, 0, pattern.length() - 1);
    }

    private static List<String> union(
            String what, List<String> held, List<String> granted, Consumer<String> onDuplicate) {
        TreeSet<String> all = sorted(held);
        for (String pattern : granted) {
            if (!all.add(pattern)) {
                onDuplicate.accept(what + " permission " + pattern);
            }
        }
        return List.copyOf(all);
    }

    private static List<String> difference(List<String> held, List<String> revoked) {
        TreeSet<String> rest = sorted(held);
        revoked.forEach(rest::remove);
        return List.copyOf(rest);
    }

    private static TreeSet<String> sorted(Collection<String> patterns) {
        TreeSet<String> sorted = new TreeSet<>(NameOrder.BY_CODE_POINT);
        sorted.addAll(patterns);
        return sorted;
    }
}
