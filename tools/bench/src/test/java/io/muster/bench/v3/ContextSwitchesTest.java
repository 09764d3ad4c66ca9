package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContextSwitchesTest {
    @TempDir
    private Path tasks;

    @Test
    void newThreadsCountAndEndedOnesSubtractNothing() throws IOException {
        status("1", 100);
        Path ending = status("2", 5000);
        ContextSwitches before = ContextSwitches.read(tasks);

        status("1", 130);
        Files.delete(ending);
        status("3", 7);

        assertEquals(37, ContextSwitches.read(tasks).since(before));
    }

    @Test
    void missingCountsAreNotTakenForZero() {
        assertThrows(IllegalStateException.class, () -> ContextSwitches.read(tasks));
    }

    private Path status(String thread, int voluntary) throws IOException {
        return Files.writeString(
                Files.createDirectories(tasks.resolve(thread)).resolve("status"),
                "Name:\tjava\nvoluntary_ctxt_switches:\t" + voluntary + "\nnonvoluntary_ctxt_switches:\t900\n");
    }
}
