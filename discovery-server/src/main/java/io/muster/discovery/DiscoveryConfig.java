package io.muster.discovery;

import io.muster.discovery.backend.BackendConfig;
import io.muster.discovery.edge.EdgeConfig;
import io.muster.discovery.http.AdminSecret;
import io.muster.discovery.registry.Capacity;
import io.muster.discovery.registry.Lifetimes;
import io.muster.host.process.StartFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The configuration of a discovery server, complete and checked. Its flags and variables are those of the
/// original `discovery.etcd.io`, and a few more; see [DiscoveryFlags].
///
/// @param edge addresses and limits
/// @param host the beginning of tokens' URLs, without a final slash; empty to use the request's host
/// @param backend the storage for tokens
/// @param permissive accept every request that the original accepts, even if it cannot work
/// @param lifetimes the lifetimes of tokens
/// @param capacity the limits on stored data
/// @param admin the administrator's secret; empty for no administrator
record DiscoveryConfig(
        EdgeConfig edge,
        Optional<String> host,
        BackendConfig backend,
        boolean permissive,
        Lifetimes lifetimes,
        Capacity capacity,
        Optional<AdminSecret> admin) {
    /// Parses a command line and the `DISC_*` variables in `environment`; the command line wins.
    ///
    /// @throws StartFailure with all errors at once, and the list of flags
    static DiscoveryConfig parse(List<String> args, Map<String, String> environment) throws StartFailure {
        return new DiscoveryFlags(args, environment).config();
    }
}
