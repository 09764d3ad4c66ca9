package io.muster.agent.datasource;

/// A platform's metadata service over HTTP. It is available when it answers for its root URL.
abstract class MetadataService implements Datasource {
    private final String platform;
    private final String userData;
    final String root;
    final HttpFetch http;

    /// @param platform its name, for messages
    /// @param root the beginning of all URLs
    /// @param userData the rest of the URL of the user-data
    MetadataService(String platform, String root, String userData, HttpFetch http) {
        this.platform = platform;
        this.root = root;
        this.userData = userData;
        this.http = http;
    }

    @Override
    public final String name() {
        return platform + " metadata service " + root;
    }

    @Override
    public final boolean isAvailable() throws InterruptedException {
        return http.answers(root);
    }

    @Override
    public final byte[] userData() throws FetchFailed, InterruptedException {
        return http.get(root + userData).orElse(new byte[0]);
    }

    /// The URL with a slash at its end.
    static String withSlash(String url) {
        return url.endsWith("/") ? url : url + "/";
    }
}
