package io.muster.mvcc.auth;

import io.muster.grpc.log.V3Command;

/// The values of a command's `etcd_version`. Releases before 0.4.0 wrote 304 for etcd 3.4; later ones write 30400.
///
/// A migration logs etcd's last entries before there is a cluster version. So only the form of this field can select
/// the permission checks that they were first applied with.
public final class EtcdVersionField {
    private static final int FACTOR = 100;
    private static final int LONG_FORM_MIN = 10_000;

    private EtcdVersionField() {}

    /// The field's value for a version such as 304.
    public static int of(int version) {
        return version * FACTOR;
    }

    /// Whether the command is from etcd's log, and was migrated by 0.4.0 or later.
    public static boolean hasLongForm(V3Command command) {
        return command.getEtcdVersion() >= LONG_FORM_MIN;
    }

    static int versionOf(V3Command command) {
        return hasLongForm(command) ? command.getEtcdVersion() / FACTOR : command.getEtcdVersion();
    }
}
