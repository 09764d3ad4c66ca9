package io.muster.api.console;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.peer.MemberFigures;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A member of the cluster.
///
/// @param figures null when it tells none
/// @param trouble what is wrong with it, and the remedy; empty when nothing is
record MemberRow(
        String id,
        String name,
        List<String> urls,
        boolean leads,
        boolean learner,
        boolean answers,
        @Nullable Shown figures,
        String trouble) {
    private static final List<String> UNITS = List.of("kB", "MB", "GB", "TB", "PB");

    /// @param behind how many entries of the log the member has yet to apply
    record Shown(String behind, String memory, String free, String version) {
        static Shown of(MemberFigures figures, long latest) {
            long missing = Math.max(0, latest - figures.index());
            return new Shown(
                    missing == 1 ? "1 entry" : String.format(Locale.ROOT, "%,d entries", missing),
                    bytes(figures.memoryBytes()),
                    bytes(figures.freeBytes()),
                    figures.version());
        }
    }

    /// @param answers whether this member is connected to it
    /// @param latest the last index that any member applied
    static MemberRow of(
            MemberInfo member, boolean leads, boolean answers, @Nullable MemberFigures figures, long latest) {
        return new MemberRow(
                member.hexId(),
                member.name().isEmpty() ? member.hexId() : member.name(),
                member.clientUrls().isEmpty() ? member.peerUrls() : member.clientUrls(),
                leads,
                member.learner(),
                answers,
                figures == null ? null : Shown.of(figures, latest),
                trouble(member, answers, figures));
    }

    /// This row with a problem that outranks its own, if there is one.
    MemberRow withTrouble(String worse) {
        return worse.isEmpty() ? this : new MemberRow(id, name, urls, leads, learner, answers, figures, worse);
    }

    private static String trouble(MemberInfo member, boolean answers, @Nullable MemberFigures figures) {
        if (!answers && member.name().isEmpty()) {
            return "Not started. Start it with the settings that “etcdctl member add” printed.";
        }
        if (!answers) {
            return "Unreachable. Restart it or, if it is permanently lost: etcdctl member remove " + member.hexId();
        }
        return figures == null ? "" : figures.trouble();
    }

    private static String bytes(long bytes) {
        double amount = bytes / 1e3;
        int unit = 0;
        while (amount >= 1e3 && unit < UNITS.size() - 1) {
            amount /= 1e3;
            unit++;
        }
        return bytes <= 0 ? "unknown" : String.format(Locale.ROOT, "%.0f %s", amount, UNITS.get(unit));
    }
}
