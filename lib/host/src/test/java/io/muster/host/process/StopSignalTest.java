package io.muster.host.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.TestJvm;
import org.junit.jupiter.api.Test;

class StopSignalTest {
    static final class FailingServer {
        public static void main(String[] arguments) {
            StopSignal.runAndExit(() -> {
                throw new IllegalStateException("unexpected fault");
            });
        }
    }

    @Test
    void anUnexpectedExceptionExitsWithOne() throws Exception {
        Process server = new ProcessBuilder(TestJvm.command(FailingServer.class))
                .redirectErrorStream(true)
                .start();
        String output = new String(server.getInputStream().readAllBytes(), UTF_8);
        assertEquals(1, server.waitFor(), output);
        assertTrue(output.contains("unexpected fault"), output);
    }
}
