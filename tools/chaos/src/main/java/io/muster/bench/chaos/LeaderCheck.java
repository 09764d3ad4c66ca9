package io.muster.bench.chaos;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The check that no term has two leaders, in the logs of leaders and followers.
final class LeaderCheck {
    private static final Pattern LEADER = Pattern.compile("(?:.* (?<self>[0-9a-f]+) became leader"
            + "|.*: [0-9a-f]+ elected leader (?<elected>[0-9a-f]+)"
            + "|.*: [0-9a-f]+ changed leader from [0-9a-f]+ to (?<next>[0-9a-f]+)) at term (?<term>\\d+)");

    private record MemberEvents(String leader, String line) {}

    private final Map<Long, MemberEvents> byTerm = new HashMap<>();
    private final Violations violations;
    private int earlierTerms;

    LeaderCheck(Violations violations) {
        this.violations = violations;
    }

    /// Checks an entry of any member's log.
    void said(String entry) {
        Matcher match = LEADER.matcher(entry);
        if (match.matches()) {
            long term = Long.parseLong(match.group("term"));
            String leader = match.group("self") != null
                    ? match.group("self")
                    : match.group("elected") != null ? match.group("elected") : match.group("next");
            MemberEvents known = byTerm.putIfAbsent(term, new MemberEvents(leader, entry));
            if (known != null && !known.leader().equals(leader)) {
                violations.add("two leaders in term " + term + ":\n  " + known.line() + "\n  " + entry);
            }
        }
    }

    /// Forgets the leaders so far, because another history may use the same terms.
    void endHistory() {
        earlierTerms += byTerm.size();
        byTerm.clear();
    }

    /// The number of terms with a leader.
    int terms() {
        return earlierTerms + byTerm.size();
    }
}
