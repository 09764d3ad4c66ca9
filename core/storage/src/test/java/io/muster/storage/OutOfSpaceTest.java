package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutOfSpaceTest {
    @TempDir
    Path directory;

    @Test
    void aFullDiskIsRecognizedAfterItsSpaceWasFreed() throws IOException {
        Path file = directory.resolve("snap.tmp");
        IOException full = new IOException(file + ": No space left on device");

        assertInstanceOf(OutOfSpace.class, OutOfSpace.orOther(full, new FileDisk(), file, 1));
    }

    @Test
    void anotherFaultStaysWhatItIs() throws IOException {
        Path file = directory.resolve("snap.tmp");
        IOException broken = new IOException(file + ": Input/output error");

        assertSame(broken, OutOfSpace.orOther(broken, new FileDisk(), file, 1));
    }
}
