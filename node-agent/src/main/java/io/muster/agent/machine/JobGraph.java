package io.muster.agent.machine;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Predicts which jobs a boot must not wait for: those that wait for the boot itself, or for a member, whose peers may
/// boot later.
record JobGraph(Systemctl systemd) {
    static final List<String> MEMBERS = List.of("etcd.service", "etcd2.service", "etcd-member.service");

    /// The units in which the agent runs.
    private static final Pattern BOOT =
            Pattern.compile("(muster-boot(-late)?|(user|system)-cloudinit@.*|cloud-final)\\.service");

    /// Whether a job of this unit could wait for the boot or for a member.
    boolean mayBlock(String unit) throws IOException, StepFailed {
        Set<String> jobs = systemd.unitsWithJobs();
        Set<String> seen = new HashSet<>(Set.of(unit));
        Deque<String> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            String next = open.pop();
            if (MEMBERS.contains(next) || BOOT.matcher(next).matches()) {
                return true;
            }
            for (String earlier : systemd.dependencies("After", next)) {
                if (jobs.contains(earlier) && seen.add(earlier)) {
                    open.push(earlier);
                }
            }
            for (String pulledIn : systemd.dependencies("Requires,Wants,BindsTo", next)) {
                if (!seen.contains(pulledIn) && !systemd.state(pulledIn).isActive()) {
                    seen.add(pulledIn);
                    open.push(pulledIn);
                }
            }
        }
        return false;
    }

    /// Whether a job that is not among the known ones waits for the boot or for a member.
    boolean hasNewBlockedJob(Set<String> known) throws IOException, StepFailed {
        for (String unit : systemd.unitsWithJobs()) {
            if (!known.contains(unit) && mayBlock(unit)) {
                return true;
            }
        }
        return false;
    }
}
