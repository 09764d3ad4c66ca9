package io.muster.grpc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.TestJvm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameAllocatorTest {
    private static final int CPUS = 64;

    @Test
    void memoryDoesNotGrowWithTheCpus() throws Exception {
        List<String> options =
                List.of("-Xmx4g", "-XX:ActiveProcessorCount=" + CPUS, "--sun-misc-unsafe-memory-access=allow");
        Process child = new ProcessBuilder(TestJvm.command(options, EventLoops.class))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();

        long bytes = Long.parseLong(new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());

        assertTrue(bytes > 0 && bytes <= 16 << 20, bytes + " bytes");
    }

    /// Prints the size of the pool after one frame on each event loop.
    static final class EventLoops {
        private EventLoops() {}

        public static void main(String[] arguments) throws Exception {
            var loops = new DefaultEventExecutorGroup(CPUS, new DefaultThreadFactory("loop", true));
            long used = 0;
            for (EventExecutor loop : loops) {
                ByteBuf frame =
                        loop.submit(() -> FrameAllocator.INSTANCE.buffer(2000)).get();
                used = ((PooledByteBufAllocator) frame.alloc()).metric().usedDirectMemory();
            }
            System.out.println(used);
        }
    }
}
