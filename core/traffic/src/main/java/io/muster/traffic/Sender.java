package io.muster.traffic;

import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Who has sent a request. Everything but `forwardedFor` and `claim` is proven. The names are for reports and limits,
/// and grant nothing.
///
/// @param user the authenticated user; empty for none
/// @param certificateName the name to show for the certificate; empty for none
/// @param chain the client's verified certificate and its intermediate CAs, also behind a proxy with the cluster
///     secret; empty for none
/// @param address the client's IP address, without a port
/// @param proxy the IP address of the proxy with the cluster secret that has forwarded the request; empty for none
/// @param forwardedFor the client's address as any other proxy claims it; empty for none
/// @param claim the client's certificate as any other proxy claims it; `chain` is then the proxy's
public record Sender(
        String user,
        String certificateName,
        List<X509Certificate> chain,
        String address,
        String proxy,
        String forwardedFor,
        @Nullable Claim claim) {
    /// A certificate that a trusted CA has signed, without proof that the client has its key.
    ///
    /// @param name the name to show; empty for none
    /// @param chain the certificate and its intermediate CAs
    public record Claim(String name, List<X509Certificate> chain) {}

    /// A client without a user or a certificate.
    public static Sender anonymous(String address) {
        return new Sender("", "", List.of(), address, "", "", null);
    }

    /// The user, or else the certificate's name; empty for an anonymous client.
    public String name() {
        return user.isEmpty() ? certificateName : user;
    }

    public @Nullable X509Certificate certificate() {
        return chain.isEmpty() ? null : chain.getFirst();
    }

    /// Empty without a claim.
    public String claimedName() {
        return claim == null ? "" : claim.name();
    }

    /// The names of the certificate and of the claim; either may be empty.
    public List<String> certificateNames() {
        return List.of(certificateName, claimedName());
    }

    public Sender as(String authenticated) {
        return authenticated.equals(user)
                ? this
                : new Sender(authenticated, certificateName, chain, address, proxy, forwardedFor, claim);
    }
}
