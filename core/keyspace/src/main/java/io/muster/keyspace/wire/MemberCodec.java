package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteWriter;
import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import java.util.List;

/// The encoding of members and their changes within an entry or a snapshot.
final class MemberCodec {
    private static final int ADD = 1;
    private static final int MOVE = 2;
    private static final int REMOVE = 3;
    private static final int KEEP_ONLY = 4;
    private static final int ADD_LEARNER = 5;
    private static final int PROMOTE = 6;
    private static final int REMOVE_VOTER = 7;

    private MemberCodec() {}

    /// Omits whether the member is a learner: the command tells, or a snapshot's list of learners.
    static void write(ByteWriter out, MemberInfo member) {
        out.number(member.id())
                .string(member.name())
                .list(member.peerUrls(), ByteWriter::string)
                .list(member.clientUrls(), ByteWriter::string);
    }

    static MemberInfo read(ByteReader in) {
        return new MemberInfo(in.number(), in.string(), in.list(ByteReader::string), in.list(ByteReader::string));
    }

    static void writeAll(ByteWriter out, ClusterMembers members) {
        out.list(List.copyOf(members.present().values()), MemberCodec::write)
                .list(List.copyOf(members.removed()), ByteWriter::number);
    }

    static ClusterMembers readAll(ByteReader in) {
        return ClusterMembers.of(in.list(MemberCodec::read), in.list(ByteReader::number));
    }

    static void writeChange(ByteWriter out, Command.ChangeMembers command) {
        switch (command.change()) {
            case MemberChange.Add c -> write(out.octet(ADD), c.member());
            case MemberChange.AddLearner c -> {
                write(out.octet(ADD_LEARNER), c.member());
                out.signed(c.limit());
            }
            case MemberChange.Promote c -> out.octet(PROMOTE).number(c.id());
            case MemberChange.Move c -> out.octet(MOVE).number(c.id()).list(c.peerUrls(), ByteWriter::string);
            case MemberChange.Remove c -> out.octet(REMOVE).number(c.id());
            case MemberChange.RemoveVoter c ->
                out.octet(REMOVE_VOTER)
                        .number(c.id())
                        .list(c.active(), ByteWriter::number)
                        .list(c.inactive(), ByteWriter::number);
            case MemberChange.KeepOnly c -> out.octet(KEEP_ONLY).number(c.id());
        }
        out.list(command.founders(), MemberCodec::write).flag(command.strict());
    }

    static Command.ChangeMembers readChange(ByteReader in) {
        int kind = in.octet();
        MemberChange change =
                switch (kind) {
                    case ADD -> new MemberChange.Add(read(in));
                    case ADD_LEARNER -> new MemberChange.AddLearner(read(in), (int) in.signed());
                    case PROMOTE -> new MemberChange.Promote(in.number());
                    case MOVE -> new MemberChange.Move(in.number(), in.list(ByteReader::string));
                    case REMOVE -> new MemberChange.Remove(in.number());
                    case REMOVE_VOTER ->
                        new MemberChange.RemoveVoter(
                                in.number(), in.list(ByteReader::number), in.list(ByteReader::number));
                    case KEEP_ONLY -> new MemberChange.KeepOnly(in.number());
                    default -> throw in.malformed("has a change of members of unknown kind " + kind);
                };
        return new Command.ChangeMembers(change, in.list(MemberCodec::read), in.flag());
    }
}
