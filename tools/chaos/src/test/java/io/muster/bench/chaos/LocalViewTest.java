package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.bench.chaos.MemberClient.Reply;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LocalViewTest {
    private final Violations violations = new Violations();
    private final LocalView view = new LocalView("a", violations);

    @Test
    void progressAndStandstillAreFine() throws IOException {
        view.saw(1, "/k", answer(5, 4));
        view.saw(1, "/k", answer(5, 4));
        view.saw(1, "/l", answer(6, 3));
        assertEquals(0, violations.count());
    }

    @Test
    void anOlderStateIsFound() throws IOException {
        view.saw(1, "/k", answer(5, 4));
        view.saw(1, "/l", answer(4, 3));
        assertEquals(1, violations.count());
    }

    @Test
    void anOlderValueIsFound() throws IOException {
        view.saw(1, "/k", answer(5, 4));
        view.saw(1, "/k", answer(5, 3));
        assertEquals(1, violations.count());
    }

    /// The answer contains the event, whose index the member has reached.
    @Test
    void aReadThatDoesNotShowOnesOwnWriteIsFound() throws IOException {
        view.saw(1, "/k", answer(4, 7));
        view.saw(1, "/l", answer(6, 3));
        assertEquals(1, violations.count());
    }

    @Test
    void anotherProcessMayKnowLess() throws IOException {
        view.saw(1, "/k", answer(5, 4));
        view.saw(2, "/k", answer(3, 2));
        assertEquals(0, violations.count());
    }

    private static Reply.Answer answer(long index, long modifiedIndex) throws IOException {
        return new Reply.Answer(
                200, index, new ObjectMapper().readTree("{\"node\":{\"modifiedIndex\":" + modifiedIndex + "}}"));
    }
}
