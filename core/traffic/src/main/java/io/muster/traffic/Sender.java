package io.muster.traffic;

import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/// Who has sent a request. Everything but `forwardedFor` is proven.
///
/// @param user the authenticated user; empty for none
/// @param certificateName the name in the certificate; empty for none
/// @param certificate the client's verified certificate, also behind a proxy with the cluster secret
/// @param address the client's IP address, without a port
/// @param proxy the IP address of the proxy with the cluster secret that has forwarded the request; empty for none
/// @param forwardedFor the client's address as any other proxy claims it; empty for none
public record Sender(
        String user,
        String certificateName,
        @Nullable X509Certificate certificate,
        String address,
        String proxy,
        String forwardedFor) {
    /// The user, or else the certificate's name; empty for an anonymous client.
    public String name() {
        return user.isEmpty() ? certificateName : user;
    }

    public Sender as(String authenticated) {
        return authenticated.equals(user)
                ? this
                : new Sender(authenticated, certificateName, certificate, address, proxy, forwardedFor);
    }
}
