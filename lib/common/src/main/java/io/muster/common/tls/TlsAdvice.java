package io.muster.common.tls;

/// A [TlsRefusal] for an operator.
///
/// @param cause a clause in which "it" is the other side
public record TlsAdvice(String cause, String remedy) {
    private static final String CLOCKS =
            "compare the clocks with date -u, and correct the wrong one (timedatectl set-ntp true)";

    /// Words the refusal from the view of this side.
    ///
    /// @param reason the message of the failure
    /// @param hasSecret whether this side uses a cluster secret
    /// @param self this side, such as `this machine` or `member infra1`
    public static TlsAdvice of(TlsRefusal refusal, String reason, boolean hasSecret, String self) {
        return switch (refusal) {
            case TlsRefusal.OutsideValidity dates ->
                new TlsAdvice(
                        dates.describe(self),
                        CLOCKS
                                + (dates.derived()
                                        ? "; the certificates then follow by themselves"
                                        : "; if both are right, renew that certificate or its CA"));
            // The other side's certificate has passed, so a clock that is far behind would have shown there.
            case TlsRefusal.OwnCertificateRejected _
            when hasSecret ->
                new TlsAdvice(
                        "it rejects the certificate of " + self + ", as it does if the clock of " + self + " is "
                                + SelfIssued.BACKDATING.toDays() + " to " + SelfIssued.LIFETIME.toDays()
                                + " days ahead of its own",
                        CLOCKS + "; if both are right, compare the cluster secret files, and read its log");
            case TlsRefusal.OwnCertificateRejected _ ->
                new TlsAdvice(
                        "it does not accept the certificate of " + self + ", or requires one",
                        "its log has the reason; check that certificate's dates, CA and names, and the clocks of both machines");
            case TlsRefusal.UnknownCa _ ->
                new TlsAdvice(
                        reason,
                        "give both sides the same cluster secret or CA; or check whether a server of another cluster has this address now");
            case TlsRefusal.WrongName _
            when hasSecret ->
                new TlsAdvice(
                        reason, "correct the URL, or add that host to --cluster-secret-hosts of the server there");
            case TlsRefusal.WrongName _ ->
                new TlsAdvice(reason, "correct the URL, or give the server there a certificate for that host");
            case TlsRefusal.PlainHttp _ ->
                new TlsAdvice(
                        "it responds without TLS",
                        "use the same scheme in its listen URL and in the URL that is dialed");
            case TlsRefusal.PlainUrl _ ->
                new TlsAdvice(reason, "change the URL to https, or set --cluster-secret-transition until then");
            case TlsRefusal.Other _ ->
                new TlsAdvice(reason, "compare the TLS settings of both sides, and read its log");
        };
    }

    public String line() {
        return cause + "; " + remedy;
    }
}
