package io.muster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.storage.LogRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Judges what the members of a group say in elections: none gives two votes in a term, goes back to an earlier term or
/// takes a vote back, and no term has two leaders. For any thread.
public final class Elections {
    private final Map<Long, LogRecord.Vote> votes = new ConcurrentHashMap<>();
    private final Map<Long, Long> leaders = new ConcurrentHashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    /// A member has put down its term and vote, and may tell others from now on.
    public void voted(long member, LogRecord.Vote vote) {
        votes.merge(member, vote, (before, now) -> {
            boolean same = now.term() == before.term();
            if (now.term() < before.term() || (same && before.votedFor() != 0 && now.votedFor() != before.votedFor())) {
                faults.add("member " + member + " said " + before + " and then " + now);
            }
            return now;
        });
    }

    /// A member says that it leads.
    void leads(long member, long term) {
        Long other = leaders.putIfAbsent(term, member);
        if (other != null && other != member) {
            faults.add("members " + other + " and " + member + " both lead in term " + term);
        }
    }

    /// A member has lost its disk, and cannot know what it has said.
    void forget(long member) {
        votes.remove(member);
    }

    /// Fails if anything was wrong so far.
    public void check() {
        assertEquals(List.of(), faults);
    }
}
