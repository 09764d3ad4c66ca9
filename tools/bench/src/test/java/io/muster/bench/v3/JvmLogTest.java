package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class JvmLogTest {
    private static final JvmLog COLLECTIONS = new JvmLog("""
            [500ms] Using Parallel
            [1000ms] GC(0) Pause Young (Allocation Failure) 24M->3M(100M) 5.101ms
            [11000ms] GC(1) Pause Young (Allocation Failure) 130M->110M(200M) 4.200ms
            [13000ms] GC(2) Pause Young (Allocation Failure) 134M->112M(200M) 3.900ms
            [13050ms] GC(3) Pause Full (System.gc()) 112M->8M(200M) 49.000ms
            [15000ms] GC(4) Pause Young (Allocation Failure) 24M->9M(200M) 2.700ms
            [21000ms] GC(5) Pause Young (Allocation Failure) 99M->9M(200M) 2.700ms
            """);

    @Test
    void allocationRateBetweenThePeriodsCollectionsStandsForThePeriod() {
        // 40 MB in 4 of the 10 seconds.
        assertEquals(100 * 1024, COLLECTIONS.kilobytesAllocated(Instant.ofEpochSecond(10), Instant.ofEpochSecond(20)));
    }

    @Test
    void oneYoungCollectionAndAFullOneGiveNoRate() {
        IllegalStateException failure = assertThrows(
                IllegalStateException.class,
                () -> COLLECTIONS.kilobytesAllocated(Instant.ofEpochSecond(12), Instant.ofEpochSecond(14)));

        assertTrue(failure.toString().contains("had 1; raise --seconds"), failure.toString());
    }

    @Test
    void methodCountsOnceHoweverOftenItIsCompiled() {
        JvmLog log = new JvmLog("""
                [10ms]    1       3       java.lang.String::indexOf (7 bytes)
                [11ms]    2       4       java.lang.String::indexOf (7 bytes)
                [12ms]    1       3       java.lang.String::indexOf (7 bytes)   made not entrant: not used
                [13ms]    3       3       java.lang.String::indexOf (29 bytes)
                [14ms]    4 %     3       a.Loop::run @ 12 (80 bytes)
                [15ms]    5 %     4       a.Loop::run @ 40 (80 bytes)
                """);

        assertEquals(3, log.methodsCompiled());
    }

    @Test
    void onlyTheSourceOfAClassDecidesWhetherItIsFromAJar() {
        JvmLog log = new JvmLog("""
                [10ms] java.util.jar.JarFile source: shared objects file
                [11ms] java.util.jar.Manifest source: jrt:/java.base
                [12ms] java.util.jar.JarFile$$Lambda/0x01 source: java.util.jar.JarFile
                [13ms] a.First source: file:/opt/muster/lib/a.jar
                [14ms] a.Second source: jar:file:/opt/muster/lib/a.jar!/
                """);

        assertEquals(2, log.classesFromJars());
    }

    @Test
    void missingLinesAreNotCountedAsZero() {
        assertThrows(IllegalStateException.class, COLLECTIONS::methodsCompiled);
        assertThrows(IllegalStateException.class, COLLECTIONS::classesFromJars);
    }
}
