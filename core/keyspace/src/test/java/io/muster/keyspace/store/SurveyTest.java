package io.muster.keyspace.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SurveyTest {
    private final LocalKeyspace keyspace = new LocalKeyspace(InstantSource.system());

    @Test
    void directoryIsListedInPartsWithoutItsHiddenKeys() {
        List.of("/d/a", "/d/b/1", "/d/b/2", "/d/_hidden", "/d/c", "/e").forEach(this::set);
        Survey survey = keyspace.survey();

        Survey.Listing first = survey.list(Key.of("/d"), "", 2);
        assertEquals(List.of("/d/a", "/d/b"), names(first.rows()));
        assertEquals(List.of(0, 2), first.rows().stream().map(Survey.Row::size).toList());
        assertEquals("b", first.next());
        assertEquals(4, first.size());
        Survey.Listing last = survey.list(Key.of("/d"), first.next(), 2);
        assertEquals(List.of("/d/c"), names(last.rows()));
        assertEquals("", last.next());
    }

    @Test
    void searchGoesOnWhereItEndedAndFindsEachKeyOnce() {
        List<String> wanted = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            set("/app/" + i % 5 + "/Web" + i);
            set("/app/" + i % 5 + "/db" + i);
            wanted.add("/app/" + i % 5 + "/Web" + i);
        }
        set("/app/_web/1");
        set("/other/web");
        Survey survey = keyspace.survey();

        List<String> found = new ArrayList<>();
        Optional<Key> after = Optional.empty();
        int steps = 0;
        do {
            Survey.Findings part = survey.search(Key.of("/app"), "web", after, 7, 10);
            assertTrue(part.looked() <= 10);
            found.addAll(names(part.rows()));
            after = part.next();
            steps++;
        } while (after.isPresent());
        assertTrue(steps > 3, "in several parts");
        assertEquals(wanted.stream().sorted().toList(), found.stream().sorted().toList());
    }

    @Test
    void searchGoesOnAfterAKeyThatIsGone() {
        List.of("/a/1", "/b/2", "/c/3").forEach(this::set);
        keyspace.apply(new Command.Delete(Key.of("/b"), true, true));

        assertEquals(
                List.of("/c/3"),
                names(keyspace.survey()
                        .search(Key.ROOT, "3", Optional.of(Key.of("/b/2")), 10, 10)
                        .rows()));
    }

    @Test
    void changesOfAKeyAreThoseBelowItAndTheEndOfWhatItWasIn() {
        set("/a/b/c");
        set("/a/b/c");
        set("/a/x");
        set("/a/b/_hidden");
        keyspace.apply(new Command.Delete(Key.of("/a"), true, true));
        Survey survey = keyspace.survey();

        assertEquals(
                List.of(5L, 2L, 1L),
                survey.changes(Key.of("/a/b")).stream().map(Event::index).toList());
        assertEquals(
                List.of(5L, 4L),
                survey.changes(Key.of("/a/b/_hidden")).stream()
                        .map(Event::index)
                        .toList());
    }

    private void set(String key) {
        keyspace.apply(new Command.Set(Key.of(key), false, "v", null, false));
    }

    private static List<String> names(List<Survey.Row> rows) {
        return rows.stream().map(row -> row.node().key().path()).toList();
    }
}
