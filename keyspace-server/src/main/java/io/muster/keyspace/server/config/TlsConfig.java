package io.muster.keyspace.server.config;

import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsSource;
import io.muster.http.tls.TlsSettings;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// All TLS settings of a server.
///
/// @param clients for client and metrics URLs
/// @param peers for peer URLs, and for connections to other members
/// @param selfSignedYears the validity of new self-signed certificates
/// @param skipsPeerAddressCheck whether a peer's certificate may be used from any address
/// @param etcd3Flag a given flag that only a configuration for etcd 3 has
/// @param sharedFlag a given flag of etcd 3 that configurations written for Muster also use
/// @param secret replaces the files of both kinds
public record TlsConfig(
        TlsSettings clients,
        TlsSettings peers,
        int selfSignedYears,
        boolean skipsPeerAddressCheck,

        Optional<String> etcd3Flag,
        Optional<String> sharedFlag,
        Optional<SecretConfig> secret) {
    /// The certificate for this server's own requests to client ports.
    public TlsSource toClientPorts() {
        return secret.<TlsSource>map(SecretConfig::holder).orElseGet(() -> outgoing(clients));
    }

    /// The same for peer ports.
    public TlsSource toPeers() {
        return secret.<TlsSource>map(given -> SecretTls.ofPort(given.settings(), DerivedCa.Port.PEER, List.of()))
                .orElseGet(() -> outgoing(peers));
    }

    /// What the operator must check after a TLS failure between peers.
    public String peerSettingsName() {
        return secret.isPresent() ? "the cluster secret" : "the --peer-* TLS flags";
    }

    /// The files for outgoing connections, which may be none.
    public static TlsFiles outgoing(TlsSettings settings) {
        return Objects.requireNonNullElse(settings.outgoing(), new TlsFiles(null, null, List.of()));
    }
}
