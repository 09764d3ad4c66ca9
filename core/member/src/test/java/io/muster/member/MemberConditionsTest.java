package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.loop.EventLoop;
import io.muster.keyspace.wire.Diagnosis.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Failures that do not stop a member reach its list of conditions.
@Tag("integration")
class MemberConditionsTest {
    @TempDir
    private Path root;

    @Test
    void anEventLoopThatDiesIsAnError() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            Member member = cluster.member(1);
            EventLoop loop = member.scheduler().newLoop("some-job", _ -> {});
            loop.start();
            loop.execute(() -> {
                throw new IllegalStateException();
            });

            eventually("the condition", () -> checks(member).equals(List.of("thread")));
            Problem found = member.conditions().current().getFirst();
            assertTrue(found.error() && found.problem().contains("some-job"), found.toString());
        }
    }

    @Test
    void anUnsavedMemberListIsAConditionUntilARetrySavesIt() throws IOException {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            Member member = cluster.member(1);
            eventually("the cluster version", () -> member.cluster().version() > 1);
            cluster.set(1, "/a", "1");
            Path identity = cluster.dataDir(1).resolve("member/identity");
            Files.delete(identity);
            Files.createDirectory(identity);

            long learner = cluster.addLearner(1);
            eventually("the condition", () -> checks(member).equals(List.of("data-files")));

            Files.delete(identity);
            eventually("its end", () -> checks(member).isEmpty());
            assertTrue(Files.readString(identity)
                    .contains(cluster.info(learner).peerUrls().getFirst()));
            assertEquals(List.of(), cluster.halts());
        }
    }

    private static List<String> checks(Member member) {
        return member.conditions().current().stream().map(Problem::check).toList();
    }
}
