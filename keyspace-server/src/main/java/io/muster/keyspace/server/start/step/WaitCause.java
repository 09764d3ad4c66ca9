package io.muster.keyspace.server.start.step;

/// Why a start waits. A grace period runs for as long as consecutive waits have an equal cause.
///
/// @param subject what the cause is about, such as a member's ID; 0 for nothing in particular
public record WaitCause(Kind kind, long subject) {

    public enum Kind {
        SERVICE_UNAVAILABLE(Volume.DISCOVERY),
        PUBLICATION_UNAVAILABLE(Volume.DISCOVERY),
        TOKEN_CHANGING(Volume.ONCE),
        TOKEN_HELD(Volume.ONCE),
        TOKEN_OVERTAKEN(Volume.ONCE),
        TOKEN_UNKNOWN(Volume.WARNING),
        TOKEN_UNUSABLE(Volume.WARNING),
        INITIAL_MEMBERS(Volume.RISING),
        TAKEOVER(Volume.RISING),
        NO_RUNNING_CLUSTER(Volume.RISING),
        MEMBERS_UNAVAILABLE(Volume.WARNING),
        JOIN_REJECTED(Volume.WARNING),
        JOIN_CONFLICT(Volume.WARNING),
        DIFFERENT_HISTORIES(Volume.WARNING),
        PEER_PORTS_CLOSED(Volume.WARNING),
        NAMESAKE_RUNNING(Volume.WARNING),
        NAMESAKE_UNREACHABLE(Volume.WARNING),
        NO_PLACE(Volume.ONCE),
        REFUSED_AS_PROXY(Volume.WARNING),
        REMOVAL_UNCONFIRMED(Volume.WARNING),
        PLACE_LOST(Volume.WARNING),
        FORCED_AGAIN(Volume.ONCE),
        CLUSTER_SILENT(Volume.WARNING),
        RESTORE_BLOCKED(Volume.WARNING),
        SUCCESSION_NOTICE(Volume.WARNING),
        SUCCESSION_UNKNOWN(Volume.WARNING),
        RIVAL_HEARTBEAT(Volume.WARNING),
        HEARTBEAT_CHANGING(Volume.ONCE),
        BACKUP_UNREADABLE(Volume.WARNING),
        BACKUP_EXISTS(Volume.WARNING),
        KUBERNETES(Volume.WARNING),
        V04_PEERS(Volume.ONCE);

        private final Volume volume;

        Kind(Volume volume) {
            this.volume = volume;
        }

        public Volume volume() {
            return volume;
        }

        public WaitCause about(long subject) {
            return new WaitCause(this, subject);
        }

        public WaitCause cause() {
            return about(0);
        }
    }

    /// How a wait is reported.
    public enum Volume {
        /// Each time, as etcd's discovery does.
        DISCOVERY,
        /// When the reason changes.
        ONCE,
        /// When the reason changes, and with a warning while it lasts.
        RISING,
        /// Always with a warning.
        WARNING
    }
}
