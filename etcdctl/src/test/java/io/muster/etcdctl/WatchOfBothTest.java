package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.etcdctl.v3.FirstChange;
import io.muster.etcdctl.v3.Invocation;
import io.muster.testing.Eventually;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Failures of the v3 half of a `watch` without `ETCDCTL_API`.
class WatchOfBothTest {
    @TempDir
    Path directory;

    @Test
    void deniedV3WatchIsReportedAndV2Continues() throws Exception {
        try (var member = new LiveMember(directory, "--compat=2.3")) {
            Map<String, String> env = Map.of("ETCDCTL_ENDPOINTS", member.url());
            member.ok("put other 1");
            set(env, "used");
            member.ok("user add root:pw");
            member.ok("user grant-role root root");
            member.ok("auth enable");
            try (var watch = new BackgroundCommand(env, "watch k")) {
                watch.awaitError("Warning: watching only the v2 key, because the v3 watch failed: ");
                watch.awaitError("etcdserver: user name is empty");
                Eventually.await("the v2 event", () -> {
                    set(env, "k");
                    return !watch.out().isEmpty();
                });

                CommandLine end = watch.end();
                assertEquals(0, end.exitCode());
                assertEquals("v2\n", end.out());
            }
        }
    }

    @Test
    void compactionHidesNoChange() throws Exception {
        try (var member = new LiveMember(directory)) {
            member.ok("put early 1");
            member.ok("put other 1");
            member.ok("put other 2");
            member.ok("compaction 4");
            member.ok("put late 1");
            member.ok("put late 2");

            assertEquals(2, firstChange(member, "early"));
            assertEquals(5, firstChange(member, "late"));
        }
    }

    private static long firstChange(LiveMember member, String key) throws Exception {
        var terminal = new Terminal(InputStream.nullInputStream(), System.out, System.err, Palette.ofProcess());
        try (Invocation run = V3Verbs.program(terminal, new V3Host(member.env(), terminal, false))
                .open(List.of("watch", key))) {
            return FirstChange.await(run, 2);
        }
    }

    private static void set(Map<String, String> env, String key) {
        CommandLine result =
                CommandLine.run(env, "", List.of("--timeout=60s", "--total-timeout=60s", "set", key, "v2"));
        assertEquals(0, result.exitCode(), result.err());
    }
}
