package io.muster.keyspace.server.config;

import io.muster.keyspace.server.tls.TlsFiles;
import io.muster.keyspace.server.tls.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The reader of the TLS flags. There are two sets of them: one for clients, and one for members with the
/// prefix `peer-`. Warnings and error messages are etcd's. Source: `security.md` of etcd 2.3.
///
/// @param faults called with contradictions between flags
record TlsFlags(FlagValues values, List<String> faults) {
    TlsSettings clients(List<ServerUrl> listen) {
        return read("client", "", listen);
    }

    TlsSettings peers(List<ServerUrl> listen) {
        return read("peer", "peer-", listen);
    }

    private TlsSettings read(String kind, String prefix, List<ServerUrl> listen) {
        Path certificate = values.path(prefix + "cert-file");
        Path key = values.path(prefix + "key-file");
        Path bygone = values.path(prefix + "ca-file");
        Path authorities = values.path(prefix + "trusted-ca-file");
        String pair = "--" + prefix + "cert-file and --" + prefix + "key-file";
        if ((certificate == null) != (key == null)) {
            faults.add(pair + " go together; set both or none");
            return TlsSettings.NONE;
        }
        if (bygone != null) {
            values.warn("--" + prefix + "ca-file is deprecated; use --" + prefix + "trusted-ca-file with --" + prefix
                    + "client-cert-auth");
        }
        boolean demanding = values.isOn(prefix + "client-cert-auth") || bygone != null;
        boolean selfSigned = values.isOn(prefix + "auto-tls") && certificate == null;
        for (ServerUrl endpoint : listen) {
            if (endpoint.secure() && certificate == null && !selfSigned) {
                faults.add("cannot listen on TLS for " + endpoint + ": KeyFile and CertFile are not presented; set "
                        + pair + ", or --" + prefix + "auto-tls for a trial");
            }
            String plain = "The scheme of " + kind + " url " + endpoint + " is HTTP while " + kind;
            if (!endpoint.secure() && certificate != null) {
                values.warn(plain + " key/cert files are presented. Ignored " + kind + " key/cert files.");
            }
            if (!endpoint.secure() && demanding) {
                values.warn(plain + " cert auth (--" + prefix + "client-cert-auth) is enabled. Ignored " + kind
                        + " cert auth for this url.");
            }
        }
        List<Path> trusted =
                Stream.of(bygone, authorities).filter(Objects::nonNull).toList();
        if (demanding && trusted.isEmpty()) {
            values.warn("--" + prefix + "client-cert-auth without --" + prefix
                    + "trusted-ca-file accepts every client with a certificate from a public authority");
        }
        return new TlsSettings(
                certificate == null && trusted.isEmpty() ? null : new TlsFiles(certificate, key, trusted),
                demanding,
                selfSigned);
    }
}
