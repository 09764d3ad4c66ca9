package io.muster.host.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;

/// A clock for tests that can be wrong: another clock's time plus the milliseconds in a file, read each time.
/// Without the file it is right.
public record OffsetClock(InstantSource base, Path file) implements InstantSource {
    /// The system property with the path of the file. Do not set it on members of a production cluster.
    static final String PROPERTY = "muster.clock.offset-file";

    /// The clock of this process: the system's, unless the property is set.
    public static InstantSource ofProcess() {
        String file = System.getProperty(PROPERTY, "");
        return file.isEmpty() ? InstantSource.system() : new OffsetClock(InstantSource.system(), Path.of(file));
    }

    /// @throws IllegalStateException when the file does not contain a number
    @Override
    public Instant instant() {
        return base.instant().plusMillis(offsetMillis());
    }

    private long offsetMillis() {
        try {
            return Long.parseLong(Files.readString(file).strip());
        } catch (NoSuchFileException e) {
            return 0;
        } catch (NumberFormatException e) {
            throw new IllegalStateException(file + " does not contain a number of milliseconds", e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
