package io.muster.etcdctl;

import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// A part of the keyspace in the form of `export` and `import`. A directory is a mapping from names to its
/// content, and a key with a value is a text.
///
/// An expiring key is a mapping with the remaining seconds as `/ttl`, and its value as `/value` unless it is a
/// directory. The outermost mapping has the exported key as `/path`, unless that is the root. No real key can have
/// these names.
sealed interface Subtree {
    String TTL = "/ttl";
    String VALUE = "/value";
    String PATH = "/path";

    /// The seconds until expiry; 0 for never.
    long ttl();

    /// A key with a value.
    record Leaf(String value, long ttl) implements Subtree {}

    /// A directory.
    record Branch(Map<String, Subtree> children, long ttl) implements Subtree {}

    /// Converts a node of a recursive answer.
    static Subtree of(Node node) {
        // In its last second a key has 0 seconds left, which would mean never.
        long ttl = node.expiration() == null ? 0 : Math.max(1, node.ttlSeconds());
        if (!node.dir()) {
            return new Leaf(Output.value(node), ttl);
        }
        Map<String, Subtree> children = new TreeMap<>(Key.NAME_ORDER);
        node.nodes().forEach(child -> children.put(child.key().name(), of(child)));
        return new Branch(children, ttl);
    }

    /// Converts a document.
    ///
    /// @param document texts and mappings
    /// @throws IllegalArgumentException naming the key and the error
    static Subtree of(Object document, Key at) {
        if (document instanceof String text) {
            return new Leaf(text, 0);
        }
        Map<?, ?> mapping = (Map<?, ?>) document;
        long ttl = mapping.containsKey(TTL) ? seconds(mapping.get(TTL), at) : 0;
        if (mapping.get(VALUE) instanceof String value) {
            if (mapping.size() > (mapping.containsKey(TTL) ? 2 : 1)) {
                throw new IllegalArgumentException(at + ": has a value, so it cannot contain keys");
            }
            return new Leaf(value, ttl);
        }
        Map<String, Subtree> children = new TreeMap<>(Key.NAME_ORDER);
        mapping.forEach((name, child) -> {
            String segment = String.valueOf(name);
            if (segment.equals(TTL)) {
                return;
            }
            if (segment.isEmpty() || segment.indexOf('/') >= 0 || segment.equals(".") || segment.equals("..")) {
                throw new IllegalArgumentException(at + ": '" + segment + "' cannot be the name of a key");
            }
            children.put(segment, of(child, at.child(segment)));
        });
        return new Branch(children, ttl);
    }

    /// Converts the subtree to a document.
    default Object document() {
        return switch (this) {
            case Leaf leaf when leaf.ttl() == 0 -> leaf.value();
            case Leaf leaf -> {
                Map<String, Object> mapping = new LinkedHashMap<>();
                mapping.put(VALUE, leaf.value());
                mapping.put(TTL, leaf.ttl());
                yield mapping;
            }
            case Branch branch -> {
                Map<String, Object> mapping = new LinkedHashMap<>();
                if (branch.ttl() != 0) {
                    mapping.put(TTL, branch.ttl());
                }
                branch.children().forEach((name, child) -> mapping.put(name, child.document()));
                yield mapping;
            }
        };
    }

    private static long seconds(Object document, Key at) {
        try {
            long seconds = Long.parseLong(String.valueOf(document));
            if (seconds > 0) {
                return seconds;
            }
        } catch (NumberFormatException e) {
            // Reported below, like any other invalid time to live.
        }
        throw new IllegalArgumentException(
                at + ": '" + document + "' is no " + TTL + "; give whole seconds, at least 1");
    }
}
