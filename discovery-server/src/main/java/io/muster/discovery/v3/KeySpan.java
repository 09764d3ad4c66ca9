package io.muster.discovery.v3;

import com.google.protobuf.ByteString;
import io.muster.common.bytes.Utf8;
import io.muster.discovery.registry.Token;
import java.util.Comparator;
import java.util.Optional;

/// The keys that a request means, as in `RangeRequest`.
///
/// @param end empty for the first key alone, a zero byte for everything from it on; else the first key beyond
record KeySpan(ByteString first, ByteString end) {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);
    private static final String REGISTRY = Token.REGISTRY.path() + "/";

    boolean contains(ByteString key) {
        return end.isEmpty() ? key.equals(first) : ORDER.compare(key, first) >= 0 && isBeforeEnd(key);
    }

    /// The token that the first key names; empty when it names none.
    Optional<Token> token() {
        String path = Utf8.decode(first.toByteArray());
        if (!path.startsWith(REGISTRY)) {
            return Optional.empty();
        }
        int slash = path.indexOf('/', REGISTRY.length());
        String name = path.substring(REGISTRY.length(), slash < 0 ? path.length() : slash);
        return Token.of(Token.REGISTRY.child(name)).filter(token -> token.name().equals(name));
    }

    /// Whether keys of all tokens are meant.
    boolean holdsRegistry() {
        ByteString registry = ByteString.copyFromUtf8(REGISTRY);
        return !end.isEmpty() && token().isEmpty() && isBeforeEnd(registry) && !isBehind(registry);
    }

    private boolean isBehind(ByteString registry) {
        return ORDER.compare(first, registry) > 0 && !first.startsWith(registry);
    }

    private boolean isBeforeEnd(ByteString key) {
        return end.equals(NO_END) || ORDER.compare(key, end) < 0;
    }
}
