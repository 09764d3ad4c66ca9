package io.muster.common.tls;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/// The subject alternative names (SANs) of a certificate, matched by Go's rules. The JDK's matcher rejects names
/// with an underscore, which are common for containers.
public record SubjectNames(List<String> hosts, List<InetAddress> addresses) {
    static final int EMAIL = 1;
    static final int HOST = 2;
    static final int URI = 6;
    static final int ADDRESS = 7;
    private static final String EXTENSION = "2.5.29.17";

    public static SubjectNames of(X509Certificate certificate) throws CertificateException {
        Collection<List<?>> all = certificate.getSubjectAlternativeNames();
        if (all == null && certificate.getExtensionValue(EXTENSION) != null) {
            throw new CertificateException("x509: invalid subject alternative names");
        }
        List<String> hosts = new ArrayList<>();
        List<InetAddress> addresses = new ArrayList<>();
        for (List<?> name : all == null ? List.<List<?>>of() : all) {
            if (name.getFirst().equals(HOST)) {
                hosts.add((String) name.get(1));
            } else if (name.getFirst().equals(ADDRESS)) {
                addresses.add(literal((String) name.get(1))
                        .orElseThrow(() -> new CertificateException("x509: invalid IP address " + name.get(1))));
            }
        }
        return new SubjectNames(hosts, addresses);
    }

    /// The first hostname, URI, e-mail address or IP address among the SANs.
    public static Optional<String> first(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> List.of(HOST, URI, EMAIL, ADDRESS).contains(name.getFirst()))
                    .map(name -> (String) name.get(1))
                    .findFirst();
        } catch (CertificateException _) {
            return Optional.empty();
        }
    }

    /// The common name (CN) of a subject; the last one if it has several, as in Go.
    public static Optional<String> commonName(X500Principal subject) {
        String found = null;
        try {
            for (Rdn part : new LdapName(subject.getName()).getRdns()) {
                Attribute name = part.toAttributes().get("CN");
                if (name != null) {
                    // DER orders the values of one RDN by length, then by content.
                    found = Collections.list(name.getAll()).stream()
                            .filter(String.class::isInstance)
                            .map(String.class::cast)
                            .max(Comparator.comparingInt((String text) -> text.getBytes(StandardCharsets.UTF_8).length)
                                    .thenComparing(Comparator.naturalOrder()))
                            .orElse(found);
                }
            }
        } catch (NamingException e) {
            return Optional.empty();
        }
        return Optional.ofNullable(found);
    }

    /// Whether the certificate is valid for this hostname or IP address.
    public boolean match(String host) {
        Optional<InetAddress> address = literal(host);
        return address.isPresent()
                ? addresses.contains(address.get())
                : hosts.stream().anyMatch(pattern -> match(pattern, host));
    }

    private static boolean match(String pattern, String host) {
        String wanted = pattern.toLowerCase(Locale.ROOT);
        String given = host.toLowerCase(Locale.ROOT);
        String relative = given.endsWith(".") ? given.substring(0, given.length() - 1) : given;
        if (relative.isEmpty()) {
            return false;
        }
        // A wildcard stands for the whole first label.
        int dot = relative.indexOf('.');
        return wanted.equals(given)
                || wanted.equals(relative)
                || (dot > 0 && wanted.equals("*" + relative.substring(dot)));
    }

    private static Optional<InetAddress> literal(String host) {
        // The JDK would also take a name such as "7" for an address.
        if (!host.contains(":") && !host.matches("\\d+(\\.\\d+){3}")) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(host.replaceFirst("%[^\\]]*", "")));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        List<String> all = new ArrayList<>(hosts);
        addresses.forEach(address -> all.add(address.getHostAddress()));
        return all.isEmpty() ? "no names" : String.join(", ", all);
    }
}
