package io.muster.keyspace.server.ready;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterReadinessTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        # case                            | log   | vote  | new   | voters | reached | target | ready
        an old voter beside a lost one    | true  | true  | false | 3      | 2       | 3      | true
        an old voter beside a vacancy     | true  | true  | false | 2      | 2       | 3      | true
        a voter that has lost its log     | false | true  | false | 3      | 3       | 3      | false
        an added member without a vote    | true  | false | false | 3      | 3       | 3      | false
        a successor before the removal    | true  | false | true  | 3      | 2       | 3      | false
        a successor with its vote         | true  | true  | true  | 3      | 3       | 3      | true
        a successor after a second loss   | true  | true  | true  | 3      | 2       | 3      | false
        the first of two successors       | true  | true  | true  | 5      | 4       | 5      | true
        a new voter beside a lost one     | true  | true  | true  | 4      | 3       | 5      | false
        the second voter of three         | true  | true  | true  | 2      | 2       | 3      | false
        the second voter of two           | true  | true  | true  | 2      | 2       | 2      | true
        """)
    void decides(
            String state,
            boolean log,
            boolean vote,
            boolean isNew,
            int voters,
            int reached,
            int target,
            boolean ready) {
        var standing = new VoterReadiness.Standing(log, vote, isNew, voters, reached, target);

        assertEquals(ready, standing.obstacle().isEmpty(), state);
    }
}
