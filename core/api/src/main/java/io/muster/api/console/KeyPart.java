package io.muster.api.console;

import io.muster.http.page.Excerpt;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What a page shows of a key with a value, or of one that does not exist.
///
/// @param address the page's
/// @param held null when there is no such key
/// @param form null when the visitor may not write, or a form cannot have the value
/// @param hint why a form cannot have it; empty when it can
/// @param kept why it was not deleted; empty when nobody asked for that
record KeyPart(
        String name,
        List<KeyLink> way,
        String address,
        boolean mayWrite,
        @Nullable Held held,
        @Nullable KeyForm form,
        String hint,
        String kept,
        ChangeList changes) {
    private static final String NOTHING = "";

    /// @param cut how much is left out; empty when nothing is
    record Held(
            String text,
            String cut,
            List<ValueFormat> formats,
            String created,
            String modified,
            @Nullable Expiry expiry) {
        static Held of(Node node) {
            String value = node.value() == null ? "" : node.value();
            int more = value.length() - KeyForm.VALUE_CHARS_MAX;
            String text = Excerpt.of(value, KeyForm.VALUE_CHARS_MAX);
            return new Held(
                    text,
                    more > 0 ? String.format(Locale.ROOT, "%,d", more) : "",
                    more > 0 ? List.of() : ValueFormat.of(text),
                    Long.toUnsignedString(node.createdIndex()),
                    Long.toUnsignedString(node.modifiedIndex()),
                    Expiry.of(node));
        }
    }

    static KeyPart of(Node node, boolean mayWrite, ChangeList changes) {
        Key key = node.key();
        String value = node.value() == null ? "" : node.value();
        boolean fits = KeyForm.carries(value);
        return new KeyPart(
                KeyLink.to(key).name(),
                KeyLink.wayTo(key),
                KeyLink.address(key),
                mayWrite,
                Held.of(node),
                mayWrite && fits ? KeyForm.of(node) : null,
                mayWrite && !fits
                        ? "This value is too large or has bytes that a form cannot preserve. Edit it with etcdctl."
                        : NOTHING,
                NOTHING,
                changes);
    }

    static KeyPart missing(Key key, boolean mayWrite, ChangeList changes) {
        return new KeyPart(
                KeyLink.to(key).name(),
                KeyLink.wayTo(key),
                KeyLink.address(key),
                mayWrite,
                null,
                mayWrite ? KeyForm.missing(key) : null,
                NOTHING,
                NOTHING,
                changes);
    }

    /// This page after a form was refused.
    KeyPart after(PageFields sent, FormAnswer.Refused refused) {
        boolean isDeletion = sent.get("action").equals("delete");
        return new KeyPart(
                name,
                way,
                address,
                mayWrite,
                held,
                isDeletion ? form : KeyForm.again(form, sent, refused),
                hint,
                isDeletion ? refused.reason() : kept,
                changes);
    }
}
