package io.muster.http.tls;

import io.muster.common.net.DnsQuery;
import io.muster.common.tls.SubjectNames;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.NamingException;

/// The check of etcd 3.2 and later that a client certificate with SANs belongs to the address that the connection
/// comes from. An IP SAN must equal the address; a DNS SAN must resolve to it or match its reverse lookup.
final class AddressCheck {
    private AddressCheck() {}

    /// Blocks for DNS lookups unless an IP SAN matches.
    static void require(X509Certificate certificate, InetAddress remote) throws CertificateException {
        SubjectNames names = SubjectNames.of(certificate);
        List<String> hosts = names.hosts();
        if ((hosts.isEmpty() && names.addresses().isEmpty())
                || names.addresses().contains(remote)
                || hosts.stream().anyMatch(host -> resolvesTo(host, remote))
                || (!hosts.isEmpty() && matchesReverseLookup(hosts, remote))) {
            return;
        }
        throw new CertificateException("tls: \"" + remote.getHostAddress() + "\" does not match any of the SANs of "
                + certificate.getSubjectX500Principal() + " (" + names + "); add the address to the certificate, or"
                + " skip this check with --peer-skip-client-san-verification (peers only) or --compat=2.3");
    }

    private static boolean resolvesTo(String host, InetAddress remote) {
        try {
            // The JDK resolves an empty name to the loopback address.
            return !host.isEmpty()
                    && !host.startsWith("*.")
                    && List.of(InetAddress.getAllByName(host)).contains(remote);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    // The system's resolver knows /etc/hosts, but returns only one of an address's names.
    private static boolean matchesReverseLookup(List<String> hosts, InetAddress remote) {
        String canonical = remote.getCanonicalHostName();
        return (!canonical.equals(remote.getHostAddress()) && matches(hosts, canonical))
                || pointers(remote).anyMatch(name -> matches(hosts, name));
    }

    private static boolean matches(List<String> hosts, String name) {
        return hosts.stream()
                .anyMatch(host -> host.startsWith("*.") ? name.endsWith(host.substring(1)) : host.equals(name));
    }

    private static Stream<String> pointers(InetAddress remote) {
        byte[] bytes = remote.getAddress();
        boolean v4 = bytes.length == 4;
        List<String> labels = List.of(
                v4
                        ? remote.getHostAddress().split("\\.", -1)
                        : HexFormat.of().formatHex(bytes).split("", 0));
        try {
            return DnsQuery.records(String.join(".", labels.reversed()) + (v4 ? ".in-addr.arpa" : ".ip6.arpa"), "PTR")
                    .stream()
                    .map(name -> name.replaceFirst("\\.$", ""));
        } catch (NamingException e) {
            return Stream.empty();
        }
    }
}
