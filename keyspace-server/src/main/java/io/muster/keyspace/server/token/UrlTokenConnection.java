package io.muster.keyspace.server.token;

import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import io.muster.keyspace.server.bootstrap.DiscoveryUrl;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.Reply;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenFailure.Kind;
import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenValue;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The [TokenConnection] of a discovery URL.
///
/// @param http closed together with this
record UrlTokenConnection(DiscoveryUrl url, WebClient http) implements TokenConnection {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final int TOO_MANY_REQUESTS = 429;

    @Override
    public TokenValue read(TokenKey key) throws InterruptedException {
        return send(WebRequest.get(at(key, "quorum=true")))
                .map(node -> value(key, node))
                .orElseGet(() -> TokenValue.absent(key));
    }

    @Override
    public List<TokenValue> list() throws InterruptedException {
        return send(WebRequest.get(url.below("?quorum=true"))).stream()
                .flatMap(directory -> directory.nodes().stream())
                .sorted(Comparator.comparingLong(Node::createdIndex))
                .map(node -> value(new TokenKey(node.key().name()), node))
                .filter(value -> value.key().isRegistration())
                .toList();
    }

    @Override
    public TokenValue replace(TokenValue before, String text) throws InterruptedException {
        return value(before.key(), put(ifUnchanged(before), text).orElseThrow(UrlTokenConnection::vanished));
    }

    @Override
    public void delete(TokenValue before) throws InterruptedException {
        var _ = send(WebRequest.of("DELETE", ifUnchanged(before), FORM, "")).orElseThrow(UrlTokenConnection::vanished);
    }

    // The key never exists, so the condition keeps an etcd from storing it. Muster's service ignores the condition.
    @Override
    public boolean claim(String text) throws InterruptedException {
        return put(at(TokenKey.CLAIM, "prevExist=true"), text).isPresent();
    }

    @Override
    public void close() {
        http.close();
    }

    private URI ifUnchanged(TokenValue before) {
        return at(before.key(), before.exists() ? "prevIndex=" + before.index() : "prevExist=false");
    }

    private URI at(TokenKey key, String query) {
        return url.below("/" + key.name() + "?" + query);
    }

    private Optional<Node> put(URI uri, String text) throws InterruptedException {
        return send(WebRequest.of("PUT", uri, FORM, "value=" + URLEncoder.encode(text, StandardCharsets.UTF_8)));
    }

    /// Empty if the key is not found.
    private Optional<Node> send(WebRequest request) throws InterruptedException {
        WebResponse<byte[]> response;
        try {
            response = http.send(request.within(TIMEOUT));
        } catch (RequestFailure e) {
            throw new TokenFailure(Kind.UNAVAILABLE, e.reason());
        }
        int status = response.status();
        if (status == TOO_MANY_REQUESTS) {
            throw new TokenFailure(Kind.UNAVAILABLE, "this machine has exceeded a limit of the service (status 429)");
        }
        boolean broken = status >= 500 || (status < 300 && response.body().length == 0);
        try {
            return switch (EventJson.read(response.body())) {
                case Reply.Happened(Event event) -> Optional.of(event.node());
                case Reply.Refused refused when is(refused, ErrorCode.KEY_NOT_FOUND) -> Optional.empty();
                case Reply.Refused refused ->
                    throw new TokenFailure(
                            broken ? Kind.UNAVAILABLE : kind(refused),
                            refused.message() + " (" + refused.cause() + ")");
            };
        } catch (MalformedBytesException e) {
            throw new TokenFailure(
                    broken ? Kind.UNAVAILABLE : Kind.UNSUPPORTED,
                    "the service responded to " + request.method() + " with status " + status
                            + ", not in the protocol");
        }
    }

    private static Kind kind(Reply.Refused refused) {
        if (is(refused, ErrorCode.COMPARE_FAILED) || is(refused, ErrorCode.KEY_EXISTS)) {
            return Kind.OVERTAKEN;
        }
        return is(refused, ErrorCode.UNAUTHORIZED) ? Kind.FORBIDDEN : Kind.UNSUPPORTED;
    }

    private static boolean is(Reply.Refused refused, ErrorCode code) {
        return refused.number() == code.number();
    }

    private static TokenFailure vanished() {
        return new TokenFailure(Kind.OVERTAKEN, "the token has expired, or a key was deleted");
    }

    private static TokenValue value(TokenKey key, Node node) {
        return new TokenValue(key, Objects.requireNonNullElse(node.value(), ""), node.modifiedIndex());
    }
}
