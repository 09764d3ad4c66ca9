package io.muster.http.tls;

import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The TLS settings of the ports of one kind.
///
/// @param files null when none are configured
/// @param outgoing the files for connections that this process opens; null when none are configured
/// @param clientsShowCertificates whether a flag explicitly requires client certificates
/// @param selfSigned whether to create a certificate for a trial
public record TlsSettings(
        @Nullable TlsFiles files,
        @Nullable TlsFiles outgoing,
        boolean clientsShowCertificates,
        boolean selfSigned,
        TlsRules rules) {
    public static final TlsSettings NONE = new TlsSettings(null, false, false);

    /// Settings with one certificate for both directions and no further restrictions.
    public TlsSettings(@Nullable TlsFiles files, boolean clientsShowCertificates, boolean selfSigned) {
        this(files, files, clientsShowCertificates, selfSigned, TlsRules.NONE);
    }

    /// Why a listener with these settings would reject the certificate for outgoing connections.
    public Optional<String> rejectionAsClient() throws UnusableTls {
        return outgoing == null ? Optional.empty() : outgoing.rejection(null, rules::check);
    }

    /// Why a client with these settings would reject the listener's certificate at this host.
    public Optional<String> rejectionAsServer(String host) throws UnusableTls {
        return files == null ? Optional.empty() : files.rejection(host, rules::check);
    }
}
