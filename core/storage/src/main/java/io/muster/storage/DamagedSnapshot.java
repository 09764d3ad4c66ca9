package io.muster.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A snapshot file that was sound when it was written or opened, and has been damaged since.
public final class DamagedSnapshot extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedSnapshot(Path file, String what, @Nullable Throwable cause) {
        super("snapshot " + file + " " + what, cause);
    }
}
