package io.muster.http.client;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The user and password in a URL, decoded.
///
/// @param password empty if the URL has none
public record UrlLogin(String user, String password) {
    /// Unlike [URI#getUserInfo()], this also finds them before a name with an underscore, and if the password
    /// has an `@`.
    public static Optional<UrlLogin> of(URI url) {
        return Optional.ofNullable(url.getRawAuthority())
                .filter(text -> text.contains("@"))
                .map(text -> text.substring(0, text.lastIndexOf('@')).split(":", 2))
                .map(words -> new UrlLogin(decode(words[0]), words.length < 2 ? "" : decode(words[1])));
    }

    // A plus stands for a space only in forms.
    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return user;
    }
}
