package io.muster.discovery.edge;

import io.muster.http.server.ServerUrl;

/// A listen address.
///
/// @param text the address as the user wrote it
/// @param secure whether it speaks TLS
public record ListenAddress(String text, ServerUrl endpoint, boolean secure) {
    /// Parses `host:port` or `:port`, optionally after `http://` or `https://`.
    ///
    /// @param secureByDefault whether an address without a scheme speaks TLS
    /// @throws IllegalArgumentException with a reason for the user
    static ListenAddress parse(String text, boolean secureByDefault) {
        boolean https = text.startsWith("https://");
        boolean schemed = https || text.startsWith("http://");
        try {
            String url = schemed ? text : (secureByDefault ? "https://" : "http://") + text;
            return new ListenAddress(text, ServerUrl.parse(url), schemed ? https : secureByDefault);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Invalid listen address '" + text + "' given: use host:port or :port", e);
        }
    }
}
