package io.muster.offline.etcd;

import java.io.IOException;
import java.nio.file.Path;

/// A file of another etcd that is damaged in a way that no crash explains.
final class Damage extends IOException {
    private static final long serialVersionUID = 1L;

    Damage(Path file, long offset, String what) {
        super(file + " is damaged at byte " + offset + ": " + what);
    }

    Damage(Path file, String what) {
        super(file + " is damaged: " + what);
    }
}
