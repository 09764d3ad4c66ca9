package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteWriter;
import io.muster.keyspace.Command;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.membership.RepairGrant;
import io.muster.keyspace.membership.Revocations;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The encoding of the [ClusterRecord] and its parts within an entry or a snapshot.
final class ClusterCodec {
    private ClusterCodec() {}

    static void write(ByteWriter out, ClusterRecord cluster) {
        writeVersions(out.number(cluster.version()), cluster.supported());
        out.number(cluster.historyId()).signed(cluster.restoredIndex());
    }

    static ClusterRecord read(ByteReader in) {
        return new ClusterRecord(version(in), ClusterRecord.byId(readVersions(in)), in.number(), in.signed());
    }

    static void writeGrant(ByteWriter out, RepairGrant grant) {
        out.number(grant.member()).number(grant.number());
    }

    static RepairGrant readGrant(ByteReader in) {
        return new RepairGrant(in.number(), in.number());
    }

    static void writeMode(ByteWriter out, ClusterMode mode) {
        out.string(mode.toText());
    }

    static ClusterMode readMode(ByteReader in) {
        String text = in.string();
        try {
            return ClusterMode.parse(text);
        } catch (IllegalArgumentException e) {
            throw in.malformed("has a mode of unknown format");
        }
    }

    static void writePlan(ByteWriter out, MemberPlan plan) {
        out.number(plan.targetSize())
                .number(plan.newcomer())
                .number(plan.replaces())
                .number(plan.lastLeft());
    }

    static MemberPlan readPlan(ByteReader in) {
        return new MemberPlan(clusterSize(in), in.number(), in.number(), in.number());
    }

    static void writeRevocations(ByteWriter out, Revocations revocations) {
        out.list(List.copyOf(revocations.generations().entrySet()), (to, entry) -> to.string(entry.getKey())
                .number(entry.getValue()));
    }

    static Revocations readRevocations(ByteReader in) {
        var generations = Revocations.NONE.generations();
        for (int left = in.size(); left > 0; left--) {
            generations = generations.plus(in.string(), in.number());
        }
        return new Revocations(generations);
    }

    static void writeAdmit(ByteWriter out, Command.Admit admit) {
        Admission admission = admit.admission();
        MemberCodec.write(out, admission.member());
        out.number(admission.replaces()).number(admission.previous());
        out.flag(admission.heldBack()).flag(admission.abandons()).flag(admission.grows());
        out.number(admission.initialSize()).list(admit.founders(), MemberCodec::write);
    }

    static Command.Admit readAdmit(ByteReader in) {
        var admission = new Admission(
                MemberCodec.read(in), in.number(), in.number(), in.flag(), in.flag(), in.flag(), clusterSize(in));
        return new Command.Admit(admission, in.list(MemberCodec::read));
    }

    static int clusterSize(ByteReader in) {
        long size = in.number();
        if (size < 0 || size > Integer.MAX_VALUE) {
            throw in.malformed("has the invalid cluster size " + size);
        }
        return (int) size;
    }

    static void writeVersions(ByteWriter out, Map<Long, Integer> versions) {
        out.list(List.copyOf(versions.entrySet()), (to, member) -> to.number(member.getKey())
                .number(member.getValue()));
    }

    static Map<Long, Integer> readVersions(ByteReader in) {
        Map<Long, Integer> versions = new TreeMap<>();
        for (int left = in.size(); left > 0; left--) {
            versions.put(in.number(), version(in));
        }
        return versions;
    }

    private static int version(ByteReader in) {
        long version = in.number();
        if (version < ClusterRecord.FIRST_VERSION || version > Integer.MAX_VALUE) {
            throw in.malformed("has the invalid cluster version " + version);
        }
        return (int) version;
    }
}
