package io.muster.backup.upload;

import io.muster.backup.format.Head;
import java.util.Optional;

/// Decides whether this member uploads. The leader does. Another member steps in when the head stands still, because
/// the leader may lack the setting, the credentials or the route, or may have a directory of its own.
final class WriterTurn {
    private static final int IDLE_ROUNDS = 4;

    private final long self;
    private Optional<Head> last = Optional.empty();
    private int idleRounds;

    WriterTurn(long self) {
        this.self = self;
    }

    /// Whether another member has written this head since the last round.
    boolean isAdvancedByOther(Optional<Head> head) {
        return head.isPresent() && !isOwn(head) && !head.equals(last);
    }

    boolean isOwn(Optional<Head> head) {
        return head.filter(found -> found.writer() == self).isPresent();
    }

    /// Call once per round. Without a leader, every member saves what it has.
    boolean take(Optional<Head> head, long leader) {
        idleRounds = head.equals(last) && leader != 0 ? idleRounds + 1 : 0;
        last = head;
        return leader == self || leader == 0 || isOwn(head) || isAbandoned();
    }

    /// Whether nobody has written the head for several rounds.
    boolean isAbandoned() {
        return idleRounds >= IDLE_ROUNDS;
    }
}
