package io.muster.client;

import io.muster.common.secret.SecretFile;
import org.jspecify.annotations.Nullable;

/// The options for HTTPS, as given. [TlsContexts] reads the files.
///
/// @param certificate the client certificate with its chain; empty for none
/// @param key its private key
/// @param authorities the authorities for servers' certificates; empty for those of the machine
/// @param verify false to accept any certificate of a server
/// @param secret the cluster secret, which replaces the files
public record TlsOptions(
        String certificate,
        String key,
        String authorities,
        boolean verify,
        @Nullable SecretFile secret,
        @Nullable Local local) {
    /// The use of the machine's certificate.
    ///
    /// @param required false if the endpoints may also be unrelated servers
    public record Local(MachineServer server, boolean required) {}

    public TlsOptions {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new IllegalArgumentException("--cert-file and --key-file go together: give both or none");
        }
        if (secret != null && !(certificate.isEmpty() && authorities.isEmpty() && verify)) {
            throw new IllegalArgumentException(
                    "--cluster-secret-file replaces the other TLS options; omit it, or omit those and their ETCDCTL_* variables");
        }
    }

    public TlsOptions(String certificate, String key, String authorities, boolean verify, @Nullable SecretFile secret) {
        this(certificate, key, authorities, verify, secret, null);
    }

    public TlsOptions(String certificate, String key, String authorities) {
        this(certificate, key, authorities, true, null);
    }

    /// Whether endpoints without TLS may be used.
    public boolean allowsPlain() {
        return secret == null;
    }

    /// Why this endpoint must not be used; empty if it may.
    public String objection(Endpoint endpoint) {
        return endpoint.secure() || allowsPlain()
                ? ""
                : "the endpoint " + endpoint.url() + " has no TLS, which a cluster secret requires; use an https URL";
    }

    /// Whether the user has set any option.
    public boolean isGiven() {
        return secret != null || !certificate.isEmpty() || !authorities.isEmpty() || !verify;
    }

    /// These options, or the machine's certificate if none is set.
    ///
    /// @param named whether the user chose the endpoints
    public TlsOptions orLocal(MachineServer server, boolean named) {
        return isGiven() ? this : new TlsOptions("", "", "", true, null, new Local(server, !named));
    }

    /// Only the given files, for a server outside the cluster.
    public TlsOptions onlyFiles() {
        return new TlsOptions(certificate, key, authorities, verify, null);
    }
}
