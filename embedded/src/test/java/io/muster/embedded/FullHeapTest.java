package io.muster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A host program that exhausts its heap and then frees it.
@Tag("integration")
class FullHeapTest {
    static final class Host {
        private static final long FULL_NANOS = TimeUnit.SECONDS.toNanos(1);

        @SuppressWarnings("UnusedVariable") // keeps the arrays reachable
        private static volatile Object @Nullable [] ballast;

        public static void main(String[] arguments) {
            MusterCluster cluster = MusterCluster.builder().start();
            MusterMember member = cluster.leader();
            Requests.put(member, "before");
            // Some of the member's timers run during that time, unless this JVM gets no CPU.
            for (int round = 0; round < 20 && member.isRunning(); round++) {
                fillHeap(FULL_NANOS);
                ballast = null;
            }

            String fault = String.valueOf(
                    assertThrows(MusterException.class, cluster::awaitReady).getMessage());
            assertTrue(fault.startsWith("m1: member halted after an OutOfMemoryError"), fault);
            stopOrExit(member::stop);
            member.restart();
            cluster.awaitReady();
            assertEquals("before", Requests.get(member));

            closeAfterAFailedClose(cluster, member);
        }

        private static void closeAfterAFailedClose(MusterCluster cluster, MusterMember member) {
            fillHeap(0);
            try {
                cluster.close();
            } catch (OutOfMemoryError e) {
                ballast = null;
                stopOrExit(cluster::close);
            }
            assertFalse(Files.exists(member.dataDirectory()));
        }

        private static void stopOrExit(Runnable stop) {
            try {
                stop.run();
            } catch (MusterException e) {
                assertTrue(String.valueOf(e.getMessage()).contains("OutOfMemoryError"), e::toString);
                // The documented outcome if a thread of Jetty or Netty happened to run.
                if (String.valueOf(e.getMessage()).contains("has ended some of its threads")) {
                    System.exit(0);
                }
            }
        }

        private static void fillHeap(long nanos) {
            long start = System.nanoTime();
            int size = 1 << 16;
            while (size > 0 || System.nanoTime() - start < nanos) {
                try {
                    ballast = new Object[] {ballast, new byte[size]};
                } catch (OutOfMemoryError e) {
                    size /= 16;
                }
            }
        }
    }

    @Test
    void theMemberHaltsWithAFaultAndRestartsWithItsData(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process host = new ProcessBuilder(
                        TestJvm.command(List.of("-Xmx64m", "-Djava.io.tmpdir=" + directory), Host.class))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean exited = host.waitFor(3, TimeUnit.MINUTES);
            assertTrue(exited && host.exitValue() == 0, Files.readString(log));
        } finally {
            host.destroyForcibly().waitFor();
        }
    }
}
