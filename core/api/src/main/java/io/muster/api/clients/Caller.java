package io.muster.api.clients;

import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.User;
import io.muster.traffic.Sender;
import java.util.Optional;

/// Who is calling, in either API. Permissions follow only from `certifiedUser` and the login, never from the names that
/// the [Sender] shows. A caller does not refer to its request, so a stream may keep it.
///
/// @param certifiedUser the CN of the client's own certificate, where a CN names a user; otherwise empty
/// @param hasSecretCertificate whether the connection has a certificate from the cluster secret
/// @param missingCertificate the refusal of whatever needs a certificate, on a port where one is optional; empty if the
///     client has one, or needs none
/// @param login what an HTTP request has proven; a v3 call has an `Identity` instead
public record Caller(
        Sender sender,
        String certifiedUser,
        boolean hasSecretCertificate,
        Optional<String> missingCertificate,
        Login login) {
    public static final Login GUEST = new Guest();
    public static final Login STRANGER = new Stranger("");

    /// The result of checking the credentials of a request.
    public sealed interface Login {}

    /// No credentials.
    public record Guest() implements Login {}

    /// A proven password, token or certificate.
    ///
    /// @param passwordHash the user's hash at that time, so that a new password voids the proof
    public record Known(String name, String passwordHash) implements Login {
        public Known(User user) {
            this(user.name(), user.passwordHash());
        }
    }

    /// Wrong or unchecked credentials.
    ///
    /// @param shownName the user of a genuine token that is denied, for reports; otherwise empty
    public record Stranger(String shownName) implements Login {}

    /// A caller without a certificate or credentials.
    public static Caller anonymous(String address) {
        return new Caller(Sender.anonymous(address), "", false, Optional.empty(), GUEST);
    }

    public Caller with(Login checked) {
        return new Caller(
                sender.as(
                        switch (checked) {
                            case Known known -> known.name();
                            case Stranger stranger -> stranger.shownName();
                            case Guest _ -> "";
                        }),
                certifiedUser,
                hasSecretCertificate,
                missingCertificate,
                checked);
    }

    /// The caller of a v3 call, once its user is proven.
    public Caller as(String user) {
        return user.equals(sender.user())
                ? this
                : new Caller(sender.as(user), certifiedUser, hasSecretCertificate, missingCertificate, login);
    }

    /// The same caller, if its certificate is to name no user.
    public Caller withoutCertifiedUser() {
        return new Caller(sender, "", hasSecretCertificate, missingCertificate, login);
    }

    /// The user of the login, if it still exists with the same password.
    public Optional<User> userIn(Access users) {
        return login instanceof Known known
                ? users.user(known.name()).filter(user -> user.passwordHash().equals(known.passwordHash()))
                : Optional.empty();
    }

    /// The authenticated user, or else the user that the certificate names; empty for neither.
    public String provenName() {
        if (login instanceof Stranger stranger && !stranger.shownName().isEmpty()) {
            return "";
        }
        return sender.user().isEmpty() ? certifiedUser : sender.user();
    }

    /// Whether the cluster secret has certified the client as root.
    public boolean hasRootCertificate() {
        return hasSecretCertificate && certifiedUser.equals(User.ROOT);
    }

    /// Whether reserved keys are closed to this caller. That includes a client behind a proxy that passes on no
    /// certificate, whatever the proxy's own certificate is.
    public boolean isApplication() {
        return hasSecretCertificate && !hasRootCertificate();
    }
}
