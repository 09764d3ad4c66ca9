package io.muster.consensus;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The log entry with which the engine changes its group. The engine creates it through [Models] and
/// applies it. This class only encodes it, like every other entry.
final class GroupChangeEntry implements Operation, UpdateRaftGroupMembersOp {
    private final GroupStep step;
    private final MemberEndpoint subject;
    private final List<RaftEndpoint> members;
    private final List<RaftEndpoint> voters;
    private final byte[] encoded;

    /// @param subject the member that is added, promoted or removed
    /// @param members the group after the step
    /// @param voters the voters after the step
    GroupChangeEntry(
            GroupStep step, MemberEndpoint subject, Collection<RaftEndpoint> members, Collection<RaftEndpoint> voters) {
        this.step = step;
        this.subject = subject;
        this.members = AbsentVoter.without(members);
        this.voters = AbsentVoter.without(voters);
        this.encoded = encode();
    }

    /// Reads the bytes of [#encoded].
    ///
    /// @throws IllegalArgumentException when the bytes are not a group change
    static GroupChangeEntry decode(byte[] encoded) {
        try {
            ByteBuffer in = ByteBuffer.wrap(encoded, 1, encoded.length - 1);
            GroupStep step = GroupStep.of(in.get());
            GroupChangeEntry change =
                    new GroupChangeEntry(step, new MemberEndpoint(in.getLong()), endpoints(in), endpoints(in));
            if (in.hasRemaining()) {
                throw new IllegalArgumentException("group change with extra bytes at its end");
            }
            return change;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("truncated group change", e);
        }
    }

    @Override
    public byte[] encoded() {
        return encoded;
    }

    @Override
    public Collection<RaftEndpoint> getMembers() {
        return AbsentVoter.with(members, voters);
    }

    @Override
    public Collection<RaftEndpoint> getVotingMembers() {
        return AbsentVoter.with(voters, voters);
    }

    @Override
    public RaftEndpoint getEndpoint() {
        return subject;
    }

    @Override
    public MembershipChangeMode getMode() {
        return step.mode();
    }

    private byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(2 + 8 + 8 + 8 * (members.size() + voters.size()))
                .put(GROUP)
                .put((byte) step.number())
                .putLong(subject.id());
        put(out, members);
        put(out, voters);
        return out.array();
    }

    private static void put(ByteBuffer out, List<RaftEndpoint> endpoints) {
        out.putInt(endpoints.size());
        endpoints.forEach(endpoint -> out.putLong(MemberEndpoint.idOf(endpoint)));
    }

    private static List<RaftEndpoint> endpoints(ByteBuffer in) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / 8) {
            throw new IllegalArgumentException("group change with " + count + " members");
        }
        List<RaftEndpoint> endpoints = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            endpoints.add(new MemberEndpoint(in.getLong()));
        }
        return endpoints;
    }

    /// The factory of the engine's objects, which creates group changes of this class.
    static final class Models extends DefaultRaftModelFactory {
        @Override
        public UpdateRaftGroupMembersOpBuilder createUpdateRaftGroupMembersOpBuilder() {
            return new Builder();
        }
    }

    private static final class Builder implements UpdateRaftGroupMembersOp.UpdateRaftGroupMembersOpBuilder {
        private Collection<RaftEndpoint> members = List.of();
        private Collection<RaftEndpoint> voters = List.of();
        private @Nullable RaftEndpoint subject;
        private @Nullable MembershipChangeMode mode;

        @Override
        public UpdateRaftGroupMembersOpBuilder setMembers(Collection<RaftEndpoint> group) {
            members = group;
            return this;
        }

        @Override
        public UpdateRaftGroupMembersOpBuilder setVotingMembers(Collection<RaftEndpoint> group) {
            voters = group;
            return this;
        }

        @Override
        public UpdateRaftGroupMembersOpBuilder setEndpoint(RaftEndpoint endpoint) {
            subject = endpoint;
            return this;
        }

        @Override
        public UpdateRaftGroupMembersOpBuilder setMode(MembershipChangeMode change) {
            mode = change;
            return this;
        }

        @Override
        public UpdateRaftGroupMembersOp build() {
            if (subject == null || mode == null) {
                throw new IllegalStateException("incomplete group change");
            }
            return new GroupChangeEntry(GroupStep.of(mode), (MemberEndpoint) subject, members, voters);
        }
    }
}
