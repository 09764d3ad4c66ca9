package io.muster.traffic.audit;

/// The destination of audit events. Any thread may call it, and it never blocks.
public interface Audit {
    /// The audit of a member without `--audit-log`.
    Audit OFF = new Audit() {
        @Override
        public boolean logsReads() {
            return false;
        }

        @Override
        public void record(AuditEvent event) {}
    };

    /// Whether to describe requests at all.
    default boolean isOn() {
        return !equals(OFF);
    }

    /// Whether permitted reads are wanted.
    boolean logsReads();

    /// Announces a request to revoke a lease, so that its line gets the keys. The event must be recorded later.
    default void expectRevocation(AuditEvent request, long lease) {}

    /// Takes an event that has its result. The caller must not change it afterwards.
    void record(AuditEvent event);
}
