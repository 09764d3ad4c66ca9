package io.muster.discovery.edge;

import java.net.URI;

/// How nodes join the cluster of a token.
///
/// @param base the beginning of the token's URL
public record Invitation(String base, String token) {
    /// The URL, for Muster and etcd up to 3.7.
    public String url() {
        return base + "/" + token;
    }

    /// The flags of etcd 3.6 and later, which ask over gRPC; empty when the service is below a path, which gRPC cannot
    /// have.
    public String flags() {
        URI uri = URI.create(base);
        if (uri.getPath() != null && !uri.getPath().isEmpty()) {
            return "";
        }
        boolean secure = "https".equals(uri.getScheme());
        // such an etcd knows no usual port, and uses the certificates of the system only when it is told to
        return "--discovery-token " + token + " --discovery-endpoints " + base
                + (base.matches(".*:[0-9]+") ? "" : secure ? ":443" : ":80")
                + (secure ? " --discovery-insecure-transport=false" : "");
    }
}
