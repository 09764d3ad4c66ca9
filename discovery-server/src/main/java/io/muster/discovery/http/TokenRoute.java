package io.muster.discovery.http;

import io.muster.discovery.registry.Token;
import io.muster.keyspace.Key;
import io.muster.keyspace.server.web.RequestPath;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The route of a path. Routes are those of the public service, as recorded, with two additions. A token's path
/// may begin with several slashes, as etcd 0.4 writes it. The registry is also available under its own keys, for
/// private discovery.
sealed interface TokenRoute {
    /// The root path.
    record Home() implements TokenRoute {}

    /// A page of the service, or an unknown path.
    record Page() implements TokenRoute {}

    /// A path too deep below a token, or one that nothing can have.
    record Nowhere() implements TokenRoute {}

    /// A path that redirects to its clean form.
    record Elsewhere(RequestPath path) implements TokenRoute {}

    /// A key of the registry.
    ///
    /// @param token the token by the client's name for it
    /// @param methods the accepted methods
    record Registered(Token token, Key key, Set<String> methods) implements TokenRoute {}

    Set<String> ON_TOKEN = Set.of("GET", "PUT");
    Set<String> ON_MEMBER = Set.of("GET", "PUT", "DELETE");
    Set<String> ON_SIZE = Set.of("GET");
    Set<String> ON_KEYS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE");

    Pattern TOKEN_PATH = Pattern.compile("/+([a-f0-9]{32})(|/.*)", Pattern.DOTALL);
    Pattern OUR_REPORTS = Pattern.compile("/_report/[^/]+");
    String KEYS_PATH = "/v2/keys" + Token.REGISTRY.path() + "/";

    static TokenRoute of(RequestPath path) {
        if (path.decoded().chars().anyMatch(c -> c < ' ')) {
            // Neither the registry nor a page has such a path.
            return new Nowhere();
        }
        Matcher token = TOKEN_PATH.matcher(path.decoded());
        if (token.matches() && new RequestPath("/x" + token.group(2)).isClean()) {
            return below(new Token(token.group(1)), token.group(2));
        }
        if (!path.isClean()) {
            return new Elsewhere(path);
        }
        if (path.decoded().startsWith(KEYS_PATH)) {
            Key key = Key.of(path.decoded().substring("/v2/keys".length()));
            // Clients may not list tokens, nor see hidden names beside them.
            return Token.of(key)
                    .<TokenRoute>map(named -> new Registered(named, key, ON_KEYS))
                    .orElseGet(Nowhere::new);
        }
        return path.decoded().equals("/") ? new Home() : new Page();
    }

    private static TokenRoute below(Token token, String rest) {
        if (rest.isEmpty() || rest.equals("/")) {
            return new Registered(token, token.directory(), ON_TOKEN);
        }
        if (rest.equals("/_config/size")) {
            return new Registered(token, token.sizeKey(), ON_SIZE);
        }
        if (rest.equals("/_status") || OUR_REPORTS.matcher(rest).matches()) {
            return new Page();
        }
        String member = rest.substring(1);
        return member.contains("/")
                ? new Nowhere()
                : new Registered(token, token.directory().child(member), ON_MEMBER);
    }
}
