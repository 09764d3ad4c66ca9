package io.muster.api.console;

import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.health.Divergence;
import java.util.List;
import java.util.Locale;

/// What a page shows of the cluster.
///
/// @param state `complete` when all is well, `waiting` when a member is missing, `broken` when nothing can be written
///     or members have diverged
/// @param word the state in a word for people
/// @param store empty if the visitor may not see these facts
record ClusterPart(
        String state,
        String word,
        String headline,
        String explanation,
        String clusterId,
        String lastChange,
        List<StoreFacts.Fact> store,
        List<MemberRow> members,
        List<Problem> findings) {
    /// @param hasLeader whether the group has one
    /// @param lastChange the index of the keyspace
    /// @param fragile see `Examination.isFragile`
    static ClusterPart of(
            List<MemberRow> members,
            boolean hasLeader,
            Divergence divergence,
            long clusterId,
            long lastChange,
            List<Problem> findings,
            boolean fragile) {
        State state = divergence.equals(Divergence.NONE) ? availability(members, hasLeader) : diverged(divergence);
        if (state.state().equals("complete") && findings.stream().anyMatch(Problem::error)) {
            state = new State("waiting", "Degraded", "The cluster has a problem", "See the findings for details.");
        } else if (state.state().equals("complete") && fragile) {
            state = new State(
                    "waiting", "Degraded", "The cluster may not tolerate a failure", "See the findings for details.");
        }
        return new ClusterPart(
                state.state(),
                state.word(),
                state.headline(),
                state.explanation(),
                Long.toHexString(clusterId),
                String.format(Locale.ROOT, "%,d", lastChange),
                List.of(),
                members,
                findings);
    }

    ClusterPart withStore(List<StoreFacts.Fact> facts) {
        return new ClusterPart(state, word, headline, explanation, clusterId, lastChange, facts, members, findings);
    }

    private record State(String state, String word, String headline, String explanation) {}

    private static State diverged(Divergence divergence) {
        if (divergence.isFenced()) {
            return new State(
                    "broken",
                    "Fenced",
                    "This side of the cluster refuses writes",
                    "See the findings for the cause and the remedy.");
        }
        return new State(
                "broken",
                "Diverged",
                "Members have different data",
                divergence.inDoubt()
                        ? "No quorum shows which member is right. Reads may return different results on each member."
                        : "See the member list for the affected member and the remedy.");
    }

    private static State availability(List<MemberRow> members, boolean hasLeader) {
        List<MemberRow> voters =
                members.stream().filter(member -> !member.learner()).toList();
        int all = voters.size();
        int answering = (int) voters.stream().filter(MemberRow::answers).count();
        int needed = all / 2 + 1;
        if (!hasLeader) {
            return leaderless(all, answering, needed);
        }
        if (answering < all) {
            return new State(
                    "waiting",
                    "Degraded",
                    answering + " of " + all + " members are reachable",
                    "The cluster still has quorum. " + spare(answering - needed));
        }
        return members.stream().anyMatch(member -> !member.trouble().isEmpty())
                ? new State("waiting", "Degraded", "A member has a problem", "See the member list for details.")
                : new State("complete", "Healthy", healthy(all), advice(all, needed));
    }

    private static State leaderless(int all, int answering, int needed) {
        return answering < needed
                ? new State(
                        "broken",
                        "No leader",
                        answering + " of " + all + " members are reachable; quorum requires " + needed,
                        "Writes fail until quorum is restored. Reads from this member may be stale.")
                : new State(
                        "waiting",
                        "No leader",
                        "Leader election in progress",
                        "Writes wait until a leader is elected, usually for one or two seconds.");
    }

    private static String healthy(int all) {
        return all == 1 ? "The member is healthy" : "All " + all + " members are healthy";
    }

    private static String advice(int all, int needed) {
        return switch (all) {
            case 1 -> "A single member has no fault tolerance. Three members tolerate one failure.";
            case 2 -> "If either member fails, writes stop. Add a third member to tolerate one failure.";
            default -> spare(all - needed);
        };
    }

    private static String spare(int members) {
        return members == 0
                ? "If another member fails, quorum is lost and writes stop."
                : "It tolerates " + (members == 1 ? "one member failure." : members + " member failures.");
    }
}
