package io.muster.discovery.v3;

import com.google.protobuf.ByteString;
import io.muster.common.bytes.Utf8;
import io.muster.discovery.registry.Registry;
import io.muster.discovery.registry.Token;
import io.muster.grpc.v3.KeyValue;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.member.token.TokenKey;
import java.util.Optional;
import java.util.stream.Stream;

/// A token as v3 shows it, under the name that the client knows.
///
/// @param name the client's name for it
/// @param stored the token behind this name
record ShownToken(Token name, Registry.ResolvedToken stored) {
    private static final String SIZE = "_config/size";
    private static final String MEMBERS = "members/";

    ByteString sizeKey() {
        return ByteString.copyFromUtf8(path(SIZE));
    }

    /// The key in the registry for one of the hidden keys of the token's cluster. Ranges and watches omit them.
    Optional<Key> clusterKey(ByteString key) {
        return Stream.of(TokenKey.CLUSTER, TokenKey.MOVED, TokenKey.HEARTBEAT, TokenKey.CLAIM)
                .filter(hidden -> key.equals(ByteString.copyFromUtf8(path(hidden.name()))))
                .findFirst()
                .map(stored.token()::key);
    }

    /// The key in the registry for a key of v3; empty when a token has no such key.
    Optional<Key> storedKey(ByteString key) {
        String path = Utf8.decode(key.toByteArray());
        if (path.equals(path(SIZE))) {
            return Optional.of(stored.token().sizeKey());
        }
        if (!path.startsWith(path(MEMBERS))) {
            return clusterKey(key);
        }
        String id = path.substring(path(MEMBERS).length());
        Key member = stored.token().directory().child(id);
        return isMember(member) && member.name().equals(id) ? Optional.of(member) : Optional.empty();
    }

    /// The key of v3 for a key in the registry; empty when it is neither the size nor a member.
    Optional<ByteString> shownKey(Key key) {
        if (key.equals(stored.token().sizeKey())) {
            return Optional.of(sizeKey());
        }
        return isMember(key)
                ? Optional.of(ByteString.copyFrom(Utf8.encode(path(MEMBERS) + key.name())))
                : Optional.empty();
    }

    /// A node with its value; empty when v3 does not show it.
    Optional<KeyValue> show(Node node) {
        if (node.dir()) {
            return Optional.empty();
        }
        return shownKey(node.key()).map(key -> keyValue(key, node));
    }

    static KeyValue keyValue(ByteString key, Node node) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(Utf8.encode(String.valueOf(node.value()))))
                .setCreateRevision(node.createdIndex())
                .setModRevision(node.modifiedIndex())
                // The store does not count changes; a registration has one, unless etcd 0.4 renews it.
                .setVersion(node.createdIndex() == node.modifiedIndex() ? 1 : 2)
                .build();
    }

    /// A text about keys in the registry, with the client's keys instead.
    String translate(String text, Key key) {
        return shownKey(key)
                .map(shown -> text.replace(key.path(), shown.toStringUtf8()))
                .orElse(text);
    }

    private boolean isMember(Key key) {
        return key.parent().equals(stored.token().directory()) && !key.isHidden();
    }

    private String path(String below) {
        return name.directory().path() + "/" + below;
    }
}
