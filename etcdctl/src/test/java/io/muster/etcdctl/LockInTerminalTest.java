package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.FaultProxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LockInTerminalTest {
    private static final int CTRL_C = 3;
    private static final String PROGRAM =
            "trap 'echo interrupted' INT; trap 'exit 0' USR1; echo $PPID; while :; do sleep 0.1; done";

    @AutoClose
    private final FaultProxy member = FaultProxy.start();

    @Test
    void programGetsCtrlCOnce() throws Exception {
        String command =
                "exec env --default-signal=INT \"$JAVA\" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED "
                        + Etcdctl.class.getName() + " --timeout=60s --total-timeout=60s --endpoints " + member.url()
                        + " lock --ttl 600 job sh -c \"$PROGRAM\" 2>/dev/null";
        var builder = new ProcessBuilder("script", "-qec", command, "/dev/null");
        builder.environment()
                .putAll(Map.of(
                        "SHELL",
                        "/bin/sh",
                        "JAVA",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "PROGRAM",
                        PROGRAM));
        Process terminal = builder.start();
        try (var lines = terminal.inputReader(StandardCharsets.UTF_8)) {
            long etcdctl = Long.parseLong(lines.readLine());
            terminal.getOutputStream().write(CTRL_C);
            terminal.getOutputStream().flush();
            assertTrue(lines.readLine().endsWith("interrupted"));

            // This signal is forwarded after the interrupt has been handled.
            new ProcessBuilder("sh", "-c", "kill -USR1 " + etcdctl).start().waitFor();

            assertEquals(List.of(), lines.lines().toList());
            assertEquals(0, terminal.waitFor());
        } finally {
            terminal.descendants().forEach(ProcessHandle::destroyForcibly);
            terminal.destroyForcibly();
        }
    }
}
