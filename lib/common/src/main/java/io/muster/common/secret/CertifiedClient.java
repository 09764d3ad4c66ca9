package io.muster.common.secret;

import io.muster.common.tls.CertificateTemplate;
import io.muster.common.tls.DerivedCaName;
import io.muster.common.tls.SubjectNames;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/// Whom a client certificate of a cluster secret stands for.
public sealed interface CertifiedClient {
    X500Principal subject();

    default BigInteger newSerial() {
        return CertificateTemplate.randomSerial();
    }

    /// Reads a verified certificate; empty unless a derived CA has issued it for a client.
    static Optional<CertifiedClient> of(X509Certificate verified) {
        X500Principal subject = verified.getSubjectX500Principal();
        if (DerivedCaName.of(verified.getIssuerX500Principal()).isEmpty()) {
            return Optional.empty();
        }
        for (CertifiedClient fixed : List.of(new Holder(), new Proxy())) {
            // X500Principal.equals ignores case and normalizes Unicode, so a user's name could pass for these.
            if (Arrays.equals(subject.getEncoded(), fixed.subject().getEncoded())) {
                return Optional.of(fixed);
            }
        }
        byte[] serial = verified.getSerialNumber().toByteArray();
        Optional<String> commonName = SubjectNames.commonName(subject);
        return commonName
                .or(() -> User.nameWithoutCn(subject))
                .filter(name -> User.isName(name) && serial.length == User.SERIAL_BYTES)
                .map(name -> new User(name, ByteBuffer.wrap(serial).getLong(1), commonName.isPresent()));
    }

    /// The name to show for any verified certificate: its CN, or else the name that it was issued for, or else its
    /// first SAN.
    ///
    /// It must not select a user; only the CN does.
    static Optional<String> displayName(X509Certificate verified) {
        return SubjectNames.commonName(verified.getSubjectX500Principal())
                .filter(name -> !name.isEmpty())
                .or(() -> of(verified).orElse(null) instanceof User user ? Optional.of(user.name()) : Optional.empty())
                .or(() -> SubjectNames.first(verified));
    }

    /// An application, a person or the programs of a machine. Only this kind is written to files, renewed and revoked.
    ///
    /// @param generation how often the name had been revoked when the certificate was issued
    /// @param hasCn false for a proxy of another make, whose clients share the certificate; it selects no user
    record User(String name, long generation, boolean hasCn) implements CertifiedClient {
        public static final String NAME_RULE =
                "use 1 to 64 characters, without control characters or surrounding spaces";
        private static final int SERIAL_BYTES = 19;
        private static final String NO_CN = "O=muster-no-cn";

        public User {
            if (!isName(name)) {
                throw new IllegalArgumentException("invalid name; " + NAME_RULE);
            }
        }

        public User(String name, long generation) {
            this(name, generation, true);
        }

        public static boolean isName(String name) {
            return name.matches("\\P{C}{1,64}") && name.equals(name.strip());
        }

        @Override
        public X500Principal subject() {
            String value = Rdn.escapeValue(name);
            return new X500Principal(hasCn ? "CN=" + value : "OU=" + value + "," + NO_CN);
        }

        /// Whether release 0.3.0 takes this client for a holder of the secret.
        public boolean resemblesHolder() {
            return subject().getName(X500Principal.CANONICAL).equals(Holder.SUBJECT.getName(X500Principal.CANONICAL));
        }

        private static Optional<String> nameWithoutCn(X500Principal subject) {
            try {
                List<Rdn> parts = new LdapName(subject.getName()).getRdns();
                return parts.size() == 2
                                && parts.getFirst().toString().equals(NO_CN)
                                && parts.getLast().getValue() instanceof String name
                        ? Optional.of(name)
                        : Optional.empty();
            } catch (InvalidNameException _) {
                return Optional.empty();
            }
        }

        // DER would drop the generation's leading zeros without the first byte.
        @Override
        public BigInteger newSerial() {
            byte[] serial = new byte[SERIAL_BYTES];
            new SecureRandom().nextBytes(serial);
            return new BigInteger(
                    ByteBuffer.wrap(serial).put((byte) 1).putLong(generation).array());
        }
    }

    /// A process that has the secret. It acts as `root`, and its key stays in its memory.
    record Holder() implements CertifiedClient {
        private static final X500Principal SUBJECT = new X500Principal("CN=root,OU=muster-secret-holder");

        @Override
        public X500Principal subject() {
            return SUBJECT;
        }
    }

    /// A proxy, which has no permissions of its own and passes on the certificates of its clients.
    record Proxy() implements CertifiedClient {
        private static final X500Principal SUBJECT = new X500Principal("OU=muster-proxy");

        @Override
        public X500Principal subject() {
            return SUBJECT;
        }
    }
}
