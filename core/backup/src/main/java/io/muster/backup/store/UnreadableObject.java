package io.muster.backup.store;

import java.io.IOException;

/// An object exists, but the target does not hand it out. Other objects may be readable.
public final class UnreadableObject extends IOException {
    private static final long serialVersionUID = 1L;

    /// Follows an object's name.
    public static final String ARCHIVED =
            "is in an archive storage class; restore it in the bucket, and let no lifecycle"
                    + " rule archive objects that you may have to restore";

    private final boolean archived;

    private UnreadableObject(String message, boolean archived) {
        super(message);
        this.archived = archived;
    }

    public static UnreadableObject archived(String name) {
        return new UnreadableObject("the object " + name + " " + ARCHIVED, true);
    }

    public static UnreadableObject refused(String name, String reason) {
        return new UnreadableObject("cannot read the object " + name + ": " + reason, false);
    }

    /// Whether it stays unreadable with any credentials.
    public boolean isArchived() {
        return archived;
    }
}
