package io.muster.keyspace.server.tls;

import org.jspecify.annotations.Nullable;

/// The TLS settings of the ports of one kind.
///
/// @param files null when none are configured
/// @param clientsShowCertificates whether clients must have a certificate
/// @param selfSigned whether to create a certificate for a trial
public record TlsSettings(@Nullable TlsFiles files, boolean clientsShowCertificates, boolean selfSigned) {
    public static final TlsSettings NONE = new TlsSettings(null, false, false);
}
