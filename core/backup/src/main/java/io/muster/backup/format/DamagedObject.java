package io.muster.backup.format;

import java.io.IOException;

/// An object is missing, or does not have the content that was uploaded.
public final class DamagedObject extends IOException {
    private static final long serialVersionUID = 1L;

    /// @param problem follows the object's name
    public DamagedObject(String name, String problem) {
        super("the object " + name + " " + problem);
    }
}
