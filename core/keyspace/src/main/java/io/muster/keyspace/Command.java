package io.muster.keyspace;

import io.muster.common.bytes.ByteSlice;
import io.muster.common.bytes.Encodable;
import io.muster.common.cluster.Feature;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.ClientChange;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.RepairGrant;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A command to the store, as the replicated log contains it. A command has a time to live, never a point in
/// time. The leader's time stamp on the log entry tells when it starts, so every member computes the same
/// expiration.
///
/// In each `ttl`, null means permanent and zero means expired at once.
public sealed interface Command
        permits KeyCommand,
                Command.Expire,
                Command.SetClock,
                Command.PublishMember,
                Command.ChangeAccess,
                Command.ChangeMembers,
                Command.AsOf,
                Command.Adopt,
                Command.BumpIndex,
                Command.SetVersions,
                Command.SetHistory,
                Command.BeginRepair,
                Command.EndRepair,
                Command.MergeMode,
                Command.Admit,
                Command.Leave,
                Command.Retire,
                Command.SetTokenCredential,
                Command.RevokeCertificates,
                Command.ChangeClients,
                Command.V3 {
    /// The cluster version that a member must support to apply this command.
    default int clusterVersion() {
        return ClusterRecord.FIRST_VERSION;
    }

    /// Creates a node that must not exist yet (`prevExist=false`).
    record Create(
            Key key, boolean dir, String value, @Nullable Duration ttl) implements KeyCommand {}

    /// Creates a node with a new, ordered name below `directory` (`POST`).
    record CreateInOrder(
            Key directory,
            boolean dir,
            String value,
            @Nullable Duration ttl) implements KeyCommand {}

    /// Creates or replaces a node (plain `PUT`).
    ///
    /// @param refresh whether to keep the present value and wake no watcher
    record Set(Key key, boolean dir, String value, @Nullable Duration ttl, boolean refresh) implements KeyCommand {}

    /// Changes a node that must exist (`prevExist=true`).
    ///
    /// @param refresh whether to keep the present value and wake no watcher
    record Update(
            Key key, boolean dir, String value, @Nullable Duration ttl, boolean refresh) implements KeyCommand {}

    /// Changes a file if the condition holds.
    ///
    /// @param refresh whether to keep the present value and wake no watcher
    record CompareAndSwap(Key key, String value, @Nullable Duration ttl, Condition condition, boolean refresh)
            implements KeyCommand {}

    /// Removes a node. A directory requires `dir`. A non-empty one requires `recursive`, which implies `dir`.
    record Delete(Key key, boolean dir, boolean recursive) implements KeyCommand {}

    /// Removes a file if the condition holds.
    record CompareAndDelete(Key key, Condition condition) implements KeyCommand {}

    /// Removes every node that has expired at the entry's time, earliest first. Each removal has its own
    /// event and index.
    record Expire() implements Command {}

    /// Sets the log's clock, which otherwise never goes back, after the leader's clock was corrected. The
    /// time to live of each node stays the same. This command takes no index and creates no event. Its entry
    /// has the earlier of the two times as its stamp.
    ///
    /// @param time the new time
    record SetClock(Instant time) implements Command {}

    /// Records a member's name and client URLs, also in the hidden tree where etcd 0.4 kept them. It records
    /// the peer URLs if they are not known yet. This command takes one index, unless the member was removed,
    /// and creates no event.
    record PublishMember(MemberInfo member) implements Command {}

    /// Changes users, roles or the switch of access control. The outcome is an [AccessOutcome]. This command
    /// takes one index, unless it is rejected, and creates no event.
    record ChangeAccess(AccessChange change) implements Command {}

    /// Adds, promotes, moves or removes a member. The outcome is a [MembershipOutcome]. This command takes one index,
    /// unless it is rejected, and creates no event.
    ///
    /// @param founders the members before the first change, which the store may not know yet
    /// @param strict whether to reject a change that could cost the cluster its quorum
    record ChangeMembers(MemberChange change, List<MemberInfo> founders, boolean strict) implements Command {
        public ChangeMembers {
            founders = List.copyOf(founders);
        }

        @Override
        public int clusterVersion() {
            return switch (change) {
                case MemberChange.RemoveVoter _ -> Feature.CHECKED_REMOVAL.version();
                case MemberChange.AddLearner _, MemberChange.Promote _ -> Feature.LEARNERS.version();
                default -> ClusterRecord.FIRST_VERSION;
            };
        }
    }

    /// A command from the log of another etcd, where expirations are points in time and times may go back. It
    /// is carried out as of its own time, and the log's clock stays as it is.
    ///
    /// @param command a [KeyCommand] or [Expire]
    record AsOf(Instant time, Command command) implements Command {
        public AsOf {
            if (!(command instanceof KeyCommand || command instanceof Expire)) {
                throw new IllegalArgumentException("has no time of its own: " + command);
            }
        }
    }

    /// Replaces the members and the state of access control, as another etcd has changed them in its log.
    /// This command takes one index and creates no event.
    record Adopt(ClusterMembers members, Access access) implements Command {}

    /// Records the highest cluster version that each member supports, and raises the cluster version to the
    /// minimum. This command takes no index and creates no event.
    ///
    /// @param supported by member ID, for all members
    record SetVersions(Map<Long, Integer> supported) implements Command {
        public SetVersions {
            supported = ClusterRecord.byId(supported);
        }

        @Override
        public int clusterVersion() {
            return Feature.CLUSTER_RECORD.version();
        }
    }

    /// Continues above every index that lost members may have used, and clears the event history. Watches end.
    record BumpIndex() implements Command {
        @Override
        public int clusterVersion() {
            return Feature.INDEX_BUMP.version();
        }
    }

    /// A command of the v3 API, which has its own store. It changes nothing in this one.
    record V3(Encodable content) implements Command {
        public V3(byte[] encoded) {
            this(new ByteSlice(encoded));
        }

        /// A copy of the content.
        public byte[] encoded() {
            return content.toByteArray();
        }

        @Override
        public int clusterVersion() {
            return Feature.V3_API.version();
        }
    }

    /// Sets the history ID. This command takes no index and creates no event.
    ///
    /// @param replace whether to replace an existing ID
    record SetHistory(long id, boolean replace) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.HISTORY_ID.version();
        }
    }

    /// Grants a damaged member its repair, unless another one holds a grant. This command takes no index and creates
    /// no event.
    record BeginRepair(RepairGrant grant) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.REPAIR.version();
        }
    }

    /// Returns a grant, if it is still the present one. This command takes no index and creates no event.
    record EndRepair(RepairGrant grant) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.REPAIR.version();
        }
    }

    /// Adds what a member knows of the cluster's mode. This command takes no index and creates no event.
    record MergeMode(ClusterMode mode) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.MODE.version();
        }
    }

    /// Adds a member as the [MemberPlan] allows. The outcome is a [MembershipOutcome]. This command takes one index,
    /// unless it is rejected, and creates no event.
    ///
    /// @param founders see [ChangeMembers]
    record Admit(Admission admission, List<MemberInfo> founders) implements Command {
        public Admit {
            founders = List.copyOf(founders);
        }

        @Override
        public int clusterVersion() {
            return Feature.MEMBER_PLAN.version();
        }
    }

    /// Removes a member and lowers the target size, so that no other server takes its place.
    ///
    /// @param initialSize the number of initial members
    record Leave(long id, ChangeMembers removal, int initialSize) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.MEMBER_PLAN.version();
        }
    }

    /// Removes a member and keeps the target size, unless the cluster has changed since the leader checked it.
    ///
    /// @param voters the [ClusterMembers#voterIds] at that check
    /// @param repair the grant at that check
    record Retire(ChangeMembers removal, List<Long> voters, RepairGrant repair) implements Command {
        public Retire {
            voters = List.copyOf(voters);
        }

        @Override
        public int clusterVersion() {
            return Feature.RETIREMENT.version();
        }
    }

    /// Revokes all client certificates with this name. This command takes no index and creates no event.
    record RevokeCertificates(String name) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.REVOCATION.version();
        }
    }

    /// Changes [ClusterRecord#clients]. This command takes no index and creates no event.
    record ChangeClients(ClientChange change) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.CLIENT_RECORD.version();
        }
    }

    /// Sets [ClusterRecord#tokenCredential], unless there is one. This command takes no index and creates no event.
    record SetTokenCredential(String credential) implements Command {
        @Override
        public int clusterVersion() {
            return Feature.MEMBER_PLAN.version();
        }
    }
}
