package io.muster.backup.store;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Who may use the files of a backup directory: their owner, and whoever may write to the directory itself.
/// The user of the members has no fixed ID, so that is how several machines share one.
///
/// @param bits the permissions of a folder for its group and for others
record SharedAccess(int bits, int group) {
    private static final int GROUP_WRITE = 0020;
    private static final int OTHERS_WRITE = 0002;
    private static final int STICKY = 01000;

    /// That of a directory. A missing one takes its parent's, unless all users keep private files there.
    static SharedAccess of(Path root) throws IOException {
        Path model = root.toAbsolutePath();
        while (!Files.exists(model) && model.getParent() != null) {
            model = model.getParent();
        }
        int mode = (int) Files.getAttribute(model, "unix:mode");
        boolean isTemporary = (mode & STICKY) != 0 && !model.equals(root.toAbsolutePath());
        int bits = (mode & OTHERS_WRITE) != 0 ? 0077 : (mode & GROUP_WRITE) != 0 ? 0070 : 0;
        return new SharedAccess(isTemporary ? 0 : bits, (int) Files.getAttribute(model, "unix:gid"));
    }

    void applyToFolder(Path folder) throws IOException {
        grant(folder, bits);
    }

    /// An object is never changed in place, so reading suffices.
    void applyToFile(Path file) throws IOException {
        grant(file, bits & 0044);
    }

    private void grant(Path path, int wanted) throws IOException {
        // The members' units forbid a chmod with the set-group-ID bit, even if the folder has inherited it.
        int mode = (int) Files.getAttribute(path, "unix:mode") & 01777;
        if (bits == 0 || (mode & wanted) == wanted) {
            return;
        }
        try {
            // The permissions of the directory's group must not go to another group.
            if ((bits & OTHERS_WRITE) == 0 && (int) Files.getAttribute(path, "unix:gid") != group) {
                Files.setAttribute(path, "unix:gid", group);
            }
            Files.setAttribute(path, "unix:mode", mode | wanted);
        } catch (FileSystemException e) {
            // It is another user's, or the file system has no permissions. A member that cannot use it says so.
        }
    }
}
