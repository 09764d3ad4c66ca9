package io.muster.keyspace.wire;

import io.muster.keyspace.wire.Diagnosis.Problem;

/// A weakness in the protection of a cluster. The log, `node-agent status` and `etcdctl doctor` warn about each.
public enum Exposure {
    V2(
            "auth-v2",
            "anyone who reaches a client port can write v2 keys" + Exposure.FLEET,
            Exposure.SECRET
                    + "; or with ETCDCTL_API=2, run etcdctl user add root, etcdctl auth enable and etcdctl -u root role remove guest; or use https client URLs with --client-cert-auth, or --enable-v2=false"),
    V3(
            "auth-v3",
            "anyone who reaches a client port can write v3 keys",
            Exposure.SECRET
                    + "; or with ETCDCTL_API=3, run etcdctl user add root and etcdctl auth enable; or use https client URLs with --client-cert-auth, or --enable-v3=false"),
    PEER(
            "auth-peer",
            "anyone who reaches a peer port can act as a member" + Exposure.FLEET,
            Exposure.SECRET + ", or use https peer URLs with --peer-client-cert-auth"),
    PROXY(
            "auth-proxy",
            "unless the cluster requires passwords, anyone who reaches the proxy's client port can write keys"
                    + Exposure.FLEET,
            Exposure.SECRET + ", listen on 127.0.0.1 only, or use https client URLs with --client-cert-auth"),
    PUBLIC_SECRET(
            "secret-readable",
            "every local user can read --cluster-secret-file, and so control the cluster",
            "run chmod 600 on the file"),
    UNUSABLE_SECRET(
            "secret-file",
            "--cluster-secret-file is missing or invalid, so the previous secrets stay trusted and the next start will fail",
            "correct the file; the server's log names the cause"),
    DROPPED_SECRET(
            "secret-dropped",
            "--cluster-secret-file has a secret that a rotation has dropped; the server refuses it, and its next start may fail",
            "put the current secret into the file, and into whatever has written it (docs/operate/rotation.md in the manual)"),
    TRANSITION(
            "secret-transition",
            "--cluster-secret-transition allows connections without TLS, and joins without the secret",
            "remove it once all URLs of the cluster are https (docs/operate/secret.md in the manual)");

    /// The header of `/v2/config/local/proxy` that lists the checks of a proxy's own exposures, separated by commas.
    public static final String PROXY_HEADER = "x-muster-exposures";

    /// What follows from write access to fleet's keys.
    public static final String FLEET = ", and so run a fleet unit as root on every machine that runs fleet";
    private static final String SECRET =
            "use a cluster secret with only https URLs (docs/operate/secret.md in the manual)";

    private final String check;
    private final String problem;
    private final String remedy;

    Exposure(String check, String problem, String remedy) {
        this.check = check;
        this.problem = problem;
        this.remedy = remedy;
    }

    public Problem warning() {
        return new Problem(false, check, "", problem, remedy);
    }
}
