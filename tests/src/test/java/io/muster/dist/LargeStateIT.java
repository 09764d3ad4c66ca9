package io.muster.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.state.StateBench;
import io.muster.testing.TestJvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `./muster bench state` with a small state. The benchmark throws when one of its checks fails.
@Tag("load")
class LargeStateIT {
    @TempDir
    private Path directory;

    @Test
    void stateSurvivesSnapshotKillAndBackup() throws IOException {
        String report = run("restart");
        assertTrue(report.contains("all equal") && report.contains("etcdctl backup"), report);
    }

    @Test
    void emptyMemberCatchesUpUnderWrites() throws IOException {
        String report = run("catch-up");
        assertTrue(report.contains("0 elections") && report.contains("all equal"), report);
    }

    private String run(String part) throws IOException {
        ByteArrayOutputStream report = new ByteArrayOutputStream();
        StateBench.run(
                new PrintStream(report, true, UTF_8),
                "--parts=" + part,
                "--megabytes=3",
                // Otherwise the whole log stays on the heap, and no state is transferred.
                "--snapshot-count=20",
                "--java-options=" + TestJvm.FAST_START,
                "--election-timeout=8000",
                "--dir=" + directory);
        return report.toString(UTF_8);
    }
}
