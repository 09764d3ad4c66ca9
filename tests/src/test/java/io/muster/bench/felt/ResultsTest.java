package io.muster.bench.felt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResultsTest {
    @Test
    void aRowComparesMedians() {
        Results results = new Results(List.of("muster", "etcd"));
        List.of(1.0, 9.0, 2.0).forEach(seconds -> results.add(Row.RESTART, "muster", seconds));
        List.of(1.0, 3.0).forEach(seconds -> results.add(Row.RESTART, "etcd", seconds));

        assertEquals("2.00 2.00 1.00", end(results, Row.RESTART));
    }

    @Test
    void rowShowsBothFiguresAndTheirRatio() {
        Results results = new Results(List.of("muster", "etcd"));
        results.add(Row.WRITES_1, "muster", 1500);
        results.add(Row.WRITES_1, "etcd", 1000);
        results.add(Row.MEMORY, "muster", 91);
        results.add(Row.MEMORY, "etcd", 30);

        assertEquals("1,500 1,000 1.50", end(results, Row.WRITES_1));
        assertEquals("91.0 30.0 0.33", end(results, Row.MEMORY));
    }

    @Test
    void ratioIsOmittedWithoutEtcd() {
        Results results = new Results(List.of("muster"));
        results.add(Row.WRITES_1, "muster", 1500);
        results.add(Row.MEMORY, "muster", 91);

        assertEquals("1,500 -", end(results, Row.WRITES_1));
        assertEquals("91.0 -", end(results, Row.MEMORY));
    }

    private static String end(Results results, Row row) {
        String line = results.line(row);
        return line.substring(line.indexOf(row.title()) + row.title().length())
                .strip()
                .replaceAll(" +", " ");
    }
}
