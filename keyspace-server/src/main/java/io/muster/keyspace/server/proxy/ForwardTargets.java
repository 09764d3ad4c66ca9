package io.muster.keyspace.server.proxy;

import java.util.List;

/// The client URLs to which a proxy forwards requests. No method blocks.
interface ForwardTargets {
    /// In the order in which to try them.
    List<String> available();

    /// Records that an endpoint could not be reached or broke off its response.
    void failed(String url);
}
