package io.muster.member.backup;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.Member;
import java.time.InstantSource;
import java.util.List;

/// Starts continuous backups. A server finds the implementation with a `ServiceLoader`.
public interface BackupService {
    /// Returns at once, whatever the state of the target.
    ///
    /// @param origin the text that snapshots have about the etcd that the data comes from
    Running start(Member member, String origin, BackupSettings settings, InstantSource clock, MeterRegistry meters);

    /// Does not access the target yet.
    BackupTarget open(BackupSettings settings);

    /// The backup of one run of a member.
    interface Running extends AutoCloseable {
        List<Problem> warnings();

        /// Tries for a few seconds to upload the last changes. Call it before the member is closed.
        @Override
        void close();
    }
}
