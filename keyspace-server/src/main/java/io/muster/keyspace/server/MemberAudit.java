package io.muster.keyspace.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.os.Reason;
import io.muster.host.process.OffsetClock;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.MemberStatus;
import io.muster.member.replica.ApplyObserver;
import io.muster.traffic.audit.Audit;
import io.muster.traffic.audit.AuditFile;
import io.muster.traffic.audit.AuditLog;
import io.muster.traffic.audit.AuditSettings;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;

/// The audit log of one run of a member, if it has one.
record MemberAudit(Optional<AuditLog> log) {
    /// Fails if the file cannot be written.
    static void check(ServerConfig config) throws StartFailure {
        if (config.audit().isEmpty()) {
            return;
        }
        AuditSettings settings = config.audit().get();
        try {
            AuditFile.check(settings);
        } catch (IOException e) {
            throw new StartFailure(
                    "cannot write --audit-log " + settings.file() + ": " + Reason.of(e)
                            + "; name a file in an existing directory that this user may write",
                    e);
        }
    }

    static MemberAudit start(ServerConfig config, long memberId) {
        return new MemberAudit(config.audit()
                .map(settings -> AuditLog.start(settings, config.name(), memberId, OffsetClock.ofProcess())));
    }

    Audit audit() {
        return log.isPresent() ? log.get() : Audit.OFF;
    }

    ApplyObserver observer() {
        return log.isPresent() ? new AppliedAudit(log.get()) : ApplyObserver.NONE;
    }

    /// Makes the log list the members. One without a name has never started.
    void follow(MemberStatus member) {
        log.ifPresent(open -> open.cluster()
                .follow(
                        () -> member.members().stream()
                                .filter(each -> !each.name().isEmpty())
                                .collect(Collectors.toMap(MemberInfo::id, MemberInfo::name)),
                        member::history));
    }

    void reportTo(ConditionList conditions, MeterRegistry meters) {
        log.ifPresent(open -> {
            conditions.include(open::conditions);
            FunctionCounter.builder("muster.audit.lines", open, AuditLog::writtenLines)
                    .description("lines written to the audit log")
                    .register(meters);
            FunctionCounter.builder("muster.audit.lost.lines", open, AuditLog::lostLines)
                    .description("lines that the audit log has lost to a slow, full or failing disk")
                    .register(meters);
        });
    }

    void close() {
        log.ifPresent(AuditLog::close);
    }
}
