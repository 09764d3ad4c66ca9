package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteSink;
import io.muster.common.bytes.ByteWriter;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClientRecord;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.membership.RepairGrant;
import io.muster.keyspace.membership.Revocations;
import io.muster.keyspace.store.HistorySlot;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The encoding of a whole store. It is canonical: equal stores give equal bytes. The first byte is the
/// format's version.
///
/// A store may fill most of the heap, so its bytes need not exist all at once: they can go to a sink and come
/// from a source. Other classes handle checksums of the result.
public final class SnapshotCodec {
    private static final int WITHOUT_ACCESS = 1;
    private static final int WITHOUT_REMOVED = 2;

    /// The format that this build writes until the cluster version is raised.
    public static final int VERSION = 3;

    /// The format of cluster version 2, which starts with the [ClusterRecord].
    private static final int WITH_CLUSTER = 4;

    /// The format of a cluster that has learners. Their IDs come last.
    private static final int WITH_LEARNERS = 5;

    /// The format of a cluster that is repairing a member. The grant follows the learners.
    private static final int WITH_REPAIR = 6;

    /// The format of a cluster that has recorded its mode, which follows the grant.
    private static final int WITH_MODE = 7;

    /// The format of a cluster that has a [MemberPlan] or a token credential, which follow the mode.
    private static final int WITH_PLAN = 8;

    /// The format of a cluster that has [Revocations], which follow the token credential.
    private static final int WITH_REVOCATIONS = 9;

    /// The format of a cluster that has a [ClientRecord], which follows the revocations.
    private static final int WITH_CLIENTS = 10;

    private static final int PIECE = 1 << 16;

    private SnapshotCodec() {}

    /// Writes a store. May be called on any thread.
    public static void encode(StoreImage image, ByteSink to) {
        var out = new ByteWriter(PIECE, to);
        write(out, image);
        out.drainTo(to);
    }

    /// Reads the bytes of [#encode(StoreImage, ByteSink)], or a format of earlier builds.
    ///
    /// @param length the number of bytes in the source
    /// @throws MalformedBytesException when the bytes are not a snapshot
    public static StoreImage decode(ByteSource from, long length) {
        return read(new ByteReader("snapshot", from, length));
    }

    /// Reads a snapshot that is in memory.
    ///
    /// @throws MalformedBytesException when the bytes are not a snapshot
    public static StoreImage decode(byte[] bytes) {
        return read(new ByteReader("snapshot", bytes));
    }

    private static void write(ByteWriter out, StoreImage image) {
        List<Long> learners = image.members().learners();
        RepairGrant repair = image.cluster().repair();
        int format = format(image);
        if (image.cluster().equals(ClusterRecord.INITIAL) && learners.isEmpty()) {
            out.octet(VERSION);
        } else {
            ClusterCodec.write(out.octet(format), image.cluster());
        }
        out.number(image.index()).instant(image.logTime());
        TreeCodec.write(out, image.root());
        out.list(List.copyOf(image.members().present().values()), MemberCodec::write);
        out.list(image.history(), EventCodec::writeSlot);
        AccessCodec.write(out, image.access());
        out.list(List.copyOf(image.members().removed()), ByteWriter::number);
        if (format >= WITH_LEARNERS) {
            out.list(learners, ByteWriter::number);
        }
        if (format >= WITH_REPAIR) {
            ClusterCodec.writeGrant(out, repair);
        }
        if (format >= WITH_MODE) {
            ClusterCodec.writeMode(out, image.cluster().mode());
        }
        if (format >= WITH_PLAN) {
            ClusterCodec.writePlan(out, image.cluster().plan());
            out.string(image.cluster().tokenCredential());
        }
        if (format >= WITH_REVOCATIONS) {
            ClusterCodec.writeRevocations(out, image.cluster().revocations());
        }
        if (format >= WITH_CLIENTS) {
            ClientCodec.write(out, image.cluster().clients());
        }
    }

    private static int format(StoreImage image) {
        if (!image.cluster().clients().equals(ClientRecord.NONE)) {
            return WITH_CLIENTS;
        }
        if (!image.cluster().revocations().equals(Revocations.NONE)) {
            return WITH_REVOCATIONS;
        }
        if (!image.cluster().plan().equals(MemberPlan.NONE)
                || !image.cluster().tokenCredential().isEmpty()) {
            return WITH_PLAN;
        }
        if (!image.cluster().mode().equals(ClusterMode.UNSET)) {
            return WITH_MODE;
        }
        if (!image.cluster().repair().equals(RepairGrant.NONE)) {
            return WITH_REPAIR;
        }
        return image.members().learners().isEmpty() ? WITH_CLUSTER : WITH_LEARNERS;
    }

    static StoreImage read(ByteReader in) {
        int version = in.version(WITHOUT_ACCESS, WITH_CLIENTS);
        ClusterRecord cluster = version < WITH_CLUSTER ? ClusterRecord.INITIAL : ClusterCodec.read(in);
        long index = in.number();
        Instant logTime = in.instant();
        Tree.Directory root = TreeCodec.read(in);
        List<MemberInfo> present = in.list(MemberCodec::read);
        List<HistorySlot> history = readHistory(in);
        Access access = version == WITHOUT_ACCESS ? Access.NONE : AccessCodec.read(in);
        List<Long> removed = version <= WITHOUT_REMOVED ? List.of() : in.list(ByteReader::number);
        if (version >= WITH_LEARNERS) {
            List<Long> learners = in.list(ByteReader::number);
            present = present.stream()
                    .map(member -> member.withLearner(learners.contains(member.id())))
                    .toList();
        }
        if (version >= WITH_REPAIR) {
            cluster = cluster.withRepair(ClusterCodec.readGrant(in));
        }
        if (version >= WITH_MODE) {
            cluster = cluster.withMode(ClusterCodec.readMode(in));
        }
        if (version >= WITH_PLAN) {
            cluster = cluster.withPlan(ClusterCodec.readPlan(in)).withTokenCredential(in.string());
        }
        if (version >= WITH_REVOCATIONS) {
            cluster = cluster.withRevocations(ClusterCodec.readRevocations(in));
        }
        if (version >= WITH_CLIENTS) {
            cluster = cluster.withClients(ClientCodec.read(in));
        }
        var image = new StoreImage(index, logTime, root, ClusterMembers.of(present, removed), history, access, cluster);
        in.end();
        if (image.index() < 0 || !isHistoryOf(image)) {
            throw in.malformed("has a history that does not end at its index");
        }
        return image;
    }

    // Earlier builds kept events of any size. Only as much as a store keeps is read, because the heap may not
    // hold more.
    private static List<HistorySlot> readHistory(ByteReader in) {
        Deque<HistorySlot> newest = new ArrayDeque<>();
        long length = 0;
        for (int left = in.size(); left > 0; left--) {
            HistorySlot slot = EventCodec.readSlot(in);
            newest.add(slot);
            length += slot.length();
            while (length > Store.HISTORY_LENGTH_MAX && newest.size() > 1) {
                length -= newest.remove().length();
            }
        }
        return List.copyOf(newest);
    }

    // The history may be empty, but it must not have a gap.
    private static boolean isHistoryOf(StoreImage image) {
        long index = image.index() - image.history().size();
        for (HistorySlot slot : image.history()) {
            if (slot.index() != ++index) {
                return false;
            }
        }
        return index == image.index();
    }
}
