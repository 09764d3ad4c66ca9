package io.muster.storage;

import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The identity of the member whose data a directory holds. It is written once, before the member's first
/// start, as a readable text file.
///
/// @param members the members at that time, with their addresses at that time
/// @param founders the ids of the founders; the log starts with them
/// @param fromBackup whether the ids come from a restored backup; they then follow from no list of founders
///     and no token
/// @param clusterVersion the cluster version that a build must support to use the data
public record MemberIdentity(
        long clusterId,
        long memberId,
        List<MemberInfo> members,
        List<Long> founders,
        boolean fromBackup,
        int clusterVersion) {
    /// Also the format of the data directory. Since format 2, a member's files are in `member`. Format 1 can
    /// still be read.
    static final int FORMAT = 2;

    private static final int FORMAT_MIN = 1;

    /// The format once the cluster version is raised. Builds that know no cluster version refuse it.
    private static final int FORMAT_RAISED = 3;

    public MemberIdentity {
        members = List.copyOf(members);
        founders = List.copyOf(founders);
    }

    /// An identity in a cluster whose version has not been raised.
    public MemberIdentity(
            long clusterId, long memberId, List<MemberInfo> members, List<Long> founders, boolean fromBackup) {
        this(clusterId, memberId, members, founders, fromBackup, ClusterRecord.FIRST_VERSION);
    }

    /// An identity whose ids follow from the founding of its cluster.
    public MemberIdentity(long clusterId, long memberId, List<MemberInfo> members, List<Long> founders) {
        this(clusterId, memberId, members, founders, false);
    }

    /// The identity of a founder among these members.
    public MemberIdentity(long clusterId, long memberId, List<MemberInfo> members) {
        this(clusterId, memberId, members, ids(members));
    }

    /// The identity of the only member of a cluster that starts from a backup.
    public static MemberIdentity ofBackup(long clusterId, MemberInfo self) {
        return new MemberIdentity(clusterId, self.id(), List.of(self), List.of(self.id()), true);
    }

    /// The same identity with other members.
    MemberIdentity among(List<MemberInfo> others) {
        return new MemberIdentity(clusterId, memberId, others, founders, fromBackup, clusterVersion);
    }

    /// The same identity with at least this cluster version.
    public MemberIdentity raisedTo(int version) {
        return new MemberIdentity(
                clusterId, memberId, members, founders, fromBackup, Math.max(clusterVersion, version));
    }

    /// Fails unless this identity, which a data directory has, is that of the wanted member.
    void requireSame(MemberIdentity wanted, Path dataDir) {
        if (clusterId != wanted.clusterId()) {
            throw new UnusableDataDir("data directory " + dataDir + " belongs to cluster "
                    + Long.toHexString(clusterId) + ", not to cluster "
                    + Long.toHexString(wanted.clusterId())
                    + "; choose another with --data-dir, or remove it if that cluster is gone");
        }
        if (memberId != wanted.memberId()) {
            throw new UnusableDataDir("data directory " + dataDir + " belongs to member "
                    + Long.toHexString(memberId) + ", not to member "
                    + Long.toHexString(wanted.memberId())
                    + "; choose another with --data-dir, or start the member it belongs to");
        }
    }

    String toText() {
        StringBuilder text = new StringBuilder()
                .append("format=")
                .append(
                        clusterVersion > ClusterRecord.FIRST_VERSION
                                ? FORMAT_RAISED + "\ncluster-version=" + clusterVersion
                                : FORMAT)
                .append("\ncluster-id=")
                .append(Long.toHexString(clusterId))
                .append("\nmember-id=")
                .append(Long.toHexString(memberId))
                .append('\n');
        for (MemberInfo member : members) {
            text.append("member=")
                    .append(member.hexId())
                    .append(' ')
                    .append(String.join(",", member.peerUrls()))
                    .append(' ')
                    .append(member.name())
                    .append('\n');
        }
        if (!founders.equals(ids(members))) {
            founders.forEach(founder ->
                    text.append("founder=").append(Long.toHexString(founder)).append('\n'));
        }
        if (fromBackup) {
            text.append("origin=backup\n");
        }
        return text.toString();
    }

    /// The text may be sound, but needs another release.
    static final class OtherRelease extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        OtherRelease(String message) {
            super(message);
        }
    }

    /// Reads the text of [#toText].
    ///
    /// @throws IllegalArgumentException naming the line that is not understood
    static MemberIdentity parse(String text) {
        long clusterId = 0;
        long memberId = 0;
        List<MemberInfo> members = new ArrayList<>();
        List<Long> founders = new ArrayList<>();
        boolean fromBackup = false;
        int clusterVersion = ClusterRecord.FIRST_VERSION;
        for (String line : text.lines().toList()) {
            int equals = line.indexOf('=');
            String name = equals < 0 ? line : line.substring(0, equals);
            String value = line.substring(equals + 1);
            switch (name) {
                case "format" -> checkFormat(value);
                case "cluster-version" -> clusterVersion = parseVersion(value);
                case "cluster-id" -> clusterId = Long.parseUnsignedLong(value, 16);
                case "member-id" -> memberId = Long.parseUnsignedLong(value, 16);
                case "member" -> members.add(parseMember(value));
                case "founder" -> founders.add(Long.parseUnsignedLong(value, 16));
                case "origin" -> fromBackup = isBackup(value);
                default -> throw new IllegalArgumentException("unknown line '" + line + "'");
            }
        }
        if (clusterId == 0 || memberId == 0 || members.isEmpty()) {
            throw new IllegalArgumentException("cluster-id, member-id or member lines are missing");
        }
        return new MemberIdentity(
                clusterId, memberId, members, founders.isEmpty() ? ids(members) : founders, fromBackup, clusterVersion);
    }

    private static List<Long> ids(List<MemberInfo> members) {
        return members.stream().map(MemberInfo::id).toList();
    }

    private static void checkFormat(String value) {
        if (IntStream.rangeClosed(FORMAT_MIN, FORMAT_RAISED)
                .mapToObj(Integer::toString)
                .noneMatch(value::equals)) {
            throw new OtherRelease("format " + value + " was written by another release; this one reads formats up to "
                    + FORMAT_RAISED);
        }
    }

    private static int parseVersion(String value) {
        return IntStream.rangeClosed(ClusterRecord.FIRST_VERSION, ClusterRecord.LATEST_VERSION)
                .filter(version -> Integer.toString(version).equals(value))
                .findFirst()
                .orElseThrow(() -> new OtherRelease("cluster version " + value
                        + " needs a newer release of Muster; this one supports versions up to "
                        + ClusterRecord.LATEST_VERSION));
    }

    private static boolean isBackup(String origin) {
        if (!origin.equals("backup")) {
            throw new IllegalArgumentException("origin '" + origin + "' is unknown; use 'backup' or omit the line");
        }
        return true;
    }

    private static MemberInfo parseMember(String value) {
        String[] parts = value.split(" ", 3);
        if (parts.length < 3) {
            throw new IllegalArgumentException("member line '" + value + "' is incomplete");
        }
        List<String> peerUrls = parts[1].isEmpty() ? List.of() : List.of(parts[1].split(","));
        return new MemberInfo(Long.parseUnsignedLong(parts[0], 16), parts[2], peerUrls, List.of());
    }
}
