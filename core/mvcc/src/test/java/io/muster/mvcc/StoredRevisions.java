package io.muster.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.grpc.v3.Event;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.StoredEvent;
import java.util.ArrayList;
import java.util.List;

/// Reads the history of a view as a watch would get it.
final class StoredRevisions {
    private StoredRevisions() {}

    /// Also checks the size that each event announces.
    static List<Revision> read(MvccView view, KeyRange range, long from, boolean prevKv) {
        List<Revision> found = new ArrayList<>();
        try (EventCursor cursor = view.events(from, 0)) {
            for (StoredEvent stored = cursor.next(); stored != null; stored = cursor.next()) {
                if (range.contains(stored.key())) {
                    if (found.isEmpty() || found.getLast().number() != stored.revision()) {
                        found.add(new Revision(stored.revision(), new ArrayList<>()));
                    }
                    Event event = stored.load(prevKv);
                    assertEquals(event.getSerializedSize(), stored.encodedBytes(prevKv));
                    found.getLast().events().add(event);
                }
            }
        }
        return found;
    }
}
