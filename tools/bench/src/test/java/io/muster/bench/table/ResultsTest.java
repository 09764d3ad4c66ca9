package io.muster.bench.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResultsTest {
    private static final Row MEMORY = Row.lower("memory", "RSS of an idle member, MB");
    private static final Row RESTART = Row.lower("restart", "restart of three members after 300,000 writes, s");
    private static final Row WRITES_1 = Row.higher("writes-1", "writes/s, 1 client");

    @Test
    void aRowComparesMedians() {
        Results results = new Results(List.of("muster", "etcd"));
        List.of(1.0, 9.0, 2.0).forEach(seconds -> results.add(RESTART, "muster", seconds));
        List.of(1.0, 3.0).forEach(seconds -> results.add(RESTART, "etcd", seconds));

        assertEquals("2.00 2.00 1.00 1.00-9.00 1.00-3.00", end(results, RESTART));
    }

    @Test
    void rowShowsBothFiguresAndTheirRatio() {
        Results results = new Results(List.of("muster", "etcd"));
        results.add(WRITES_1, "muster", 1500);
        results.add(WRITES_1, "etcd", 1000);
        results.add(MEMORY, "muster", 91);
        results.add(MEMORY, "etcd", 30);

        assertEquals("1,500 1,000 1.50", end(results, WRITES_1));
        assertEquals("91.0 30.0 0.33", end(results, MEMORY));
    }

    @Test
    void ratioIsOmittedWithoutEtcd() {
        Results results = new Results(List.of("muster"));
        results.add(WRITES_1, "muster", 1500);
        results.add(MEMORY, "muster", 91);

        assertEquals("1,500 -", end(results, WRITES_1));
        assertEquals("91.0 -", end(results, MEMORY));
    }

    private static String end(Results results, Row row) {
        String line = results.line(row);
        return line.substring(line.indexOf(row.title()) + row.title().length())
                .strip()
                .replaceAll(" +", " ");
    }
}
