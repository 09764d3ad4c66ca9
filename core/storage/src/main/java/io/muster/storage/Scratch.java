package io.muster.storage;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/// A temporary folder for unfinished files, inside the target directory. There is enough space there, and the
/// owner may write there but perhaps not next to it.
///
/// @param target the final place of the files
/// @param isTargetNew whether the target was created for them
public record Scratch(Path directory, Path target, boolean isTargetNew) implements AutoCloseable {
    static final String PREFIX = ".unfinished-";

    private static final FileAttribute<?> FOR_OWNER_ALONE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    /// Creates the folder and all missing parents.
    public static Scratch in(Path target) throws IOException {
        boolean isNew = !Files.exists(target);
        Files.createDirectories(target, FOR_OWNER_ALONE);
        return new Scratch(Files.createTempDirectory(target, PREFIX, FOR_OWNER_ALONE), target, isNew);
    }

    /// Deletes the folder, and also the target if it was created for this and is empty.
    @Override
    public void close() throws IOException {
        Directories.delete(directory);
        if (isTargetNew) {
            try {
                Files.delete(target);
            } catch (DirectoryNotEmptyException e) {
                // it contains the finished files
            }
        }
    }
}
