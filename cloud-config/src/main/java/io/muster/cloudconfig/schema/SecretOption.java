package io.muster.cloudconfig.schema;

import io.muster.common.etcd.ClusterSecret;
import java.util.regex.Pattern;

/// The key `cluster-secret` of a member's section. It becomes a file, because any user can read a unit's variables.
public final class SecretOption {
    public static final String KEY = "cluster_secret";

    /// The option that the member gets instead.
    public static final String FILE_KEY = "cluster_secret_file";

    public static final String TRANSITION_KEY = "cluster_secret_transition";

    /// It exists only on a machine with a secret.
    public static final String DIRECTORY = "/var/lib/muster-secret";

    public static final String FILE = DIRECTORY + "/cluster-secret";

    /// The default of `local_tls_dir`.
    public static final String TLS_DIRECTORY = "/run/muster/tls";

    static final SchemaKey SCHEMA =
            SchemaKey.text(KEY, "output of etcdctl secret new; enables mutual TLS on the client and peer ports");

    private static final Pattern SECRET = Pattern.compile("(?i)" + ClusterSecret.PREFIX + "[A-Z0-9]{40}");

    private SecretOption() {}

    /// Whether a text contains a secret. Unlike [ClusterSecret#redact], it does not match other base32 data.
    public static boolean isIn(String text) {
        return SECRET.matcher(text).find();
    }
}
