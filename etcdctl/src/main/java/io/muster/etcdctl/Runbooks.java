package io.muster.etcdctl;

/// The runbook of each check that `doctor` reports. `docs/reference/checks.md` lists the same.
final class Runbooks {
    /// For a check that only a newer member knows.
    static final String DIAGNOSE = "docs/runbooks/diagnose.md";

    private Runbooks() {}

    /// The page's path in the repository. The paths are whole literals, so that `ManualLinksTest` checks them.
    static String of(String check) {
        return switch (check) {
            case "endpoint", "member-down", "restarts", "peer-link", "unchecked" -> "docs/runbooks/member-down.md";
            case "local-member", "machine-id", "duplicate-name" -> "docs/runbooks/cloned-machine.md";
            case "quorum" -> "docs/runbooks/no-quorum.md";
            case "first-start" -> "docs/runbooks/confirm-new-member.md";
            case "divergence" -> "docs/runbooks/diverged.md";

            case "fenced", "removed-members", "copy", "second-cluster" -> "docs/runbooks/fenced.md";
            case "damaged" -> "docs/runbooks/damaged-file.md";
            case "writes-refused", "disk-space" -> "docs/runbooks/disk-full.md";
            case "quota" -> "docs/runbooks/quota.md";
            case "cert-file",
                    "trusted-ca-file",
                    "peer-cert-file",
                    "peer-trusted-ca-file",
                    "peer-client-cert-file",
                    "tls-reload",
                    "client-certificate" -> "docs/runbooks/certificate-expiry.md";
            case "lag", "slow-disk" -> "docs/runbooks/slow-writes.md";
            case "peer-url",
                    "clock",
                    "versions",
                    "restore-setting",
                    "audit-off",
                    "client-url",
                    "healing-version",
                    "incomplete",
                    "migration",
                    "peer-url-update" -> "docs/runbooks/member-settings.md";
            case "proxy-fallback",
                    "replacement",
                    "target-size",
                    "member-count",
                    "fault-tolerance",
                    "standing",
                    "voters",
                    "shared-machine",
                    "healing-admission",
                    "membership" -> "docs/runbooks/voters.md";
            case "secret-mismatch",
                    "secret-rotation",
                    "secret-file",
                    "secret-readable",
                    "secret-dropped",
                    "secret-clients" -> "docs/runbooks/cluster-secret.md";
            case "healing-lookup",
                    "healing-access",
                    "healing-address",
                    "healing-name",
                    "healing-incomplete",
                    "healing-unchecked",
                    "discovery-token" -> "docs/runbooks/healing.md";
            case "healing-reboot-lock" -> "docs/runbooks/reboot-lock.md";
            case "heartbeat", "backup-age", "backup-target" -> "docs/runbooks/backup-failing.md";
            case "publication",
                    "cluster-version",
                    "join",
                    "snapshot",
                    "disk-watch",
                    "data-files",
                    "file-scan",
                    "key-expiry",
                    "lease-expiry",
                    "compaction",
                    "v3-services",
                    "auth-token",
                    "secret-upkeep",
                    "local-certificate",
                    "secret-follow",
                    "revocations",
                    "proxy-endpoints",
                    "kubernetes",
                    "pod-stop",
                    "pod-secrets",
                    "backup-job",
                    "thread",
                    "audit" -> "docs/runbooks/background-job.md";
            case "auth-v2", "auth-v3", "auth-peer", "auth-proxy", "reserved-keys", "secret-transition" ->
                "docs/runbooks/open-ports.md";
            case "backup-conflict" -> "docs/runbooks/backup-conflict.md";
            default -> DIAGNOSE;
        };
    }
}
