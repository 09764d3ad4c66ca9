package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// A root folder for dry runs. It keeps all changes in memory, so that later steps see them and the disk stays
/// as it is. A plan is printed by the same code that performs it.
public final class DryRunRoot extends Root {
    private static final int MAX_SHOWN = 16 << 20;

    private final Map<Path, Entry> changed = new HashMap<>();
    private final List<FileChange> changes = new ArrayList<>();

    private DryRunRoot(Path folder) {
        super(folder.toAbsolutePath().normalize());
    }

    /// Starts a dry run below a folder.
    ///
    /// @throws NotDirectoryException when the path is not a folder
    public static DryRunRoot below(Path folder) throws NotDirectoryException {
        return new DryRunRoot(Root.at(folder).folder());
    }

    private sealed interface Entry {
        record File(Bytes content, int mode) implements Entry {}

        record Link(String target) implements Entry {}

        record Folder() implements Entry {}

        record Gone() implements Entry {}
    }

    /// The changes since the last call, in order.
    public List<FileChange> drain() {
        List<FileChange> drained = List.copyOf(changes);
        changes.clear();
        return drained;
    }

    @Override
    public Optional<String> read(String path) throws IOException {
        return switch (changed.get(resolve(path))) {
            case Entry.File file -> Optional.of(file.content().toString());
            case Entry.Link _, Entry.Folder _, Entry.Gone _ -> Optional.empty();
            case null -> super.read(path);
        };
    }

    @Override
    Optional<Bytes> readAs(Ownership reader, String path) throws IOException {
        return switch (changed.get(resolve(path))) {
            case Entry.File file -> Optional.of(file.content());
            case Entry.Link _, Entry.Folder _, Entry.Gone _ -> Optional.empty();
            case null -> super.readAs(reader, path);
        };
    }

    @Override
    boolean isFolder(String path) throws IOException {
        return changed.get(resolve(path)) instanceof Entry.Folder || super.isFolder(path);
    }

    @Override
    SortedSet<String> files(String path) throws IOException {
        SortedSet<String> names = super.files(path);
        Path directory = resolve(path);
        changed.forEach((file, entry) -> {
            if (directory.equals(file.getParent())) {
                String name = String.valueOf(file.getFileName());
                if (entry instanceof Entry.File) {
                    names.add(name);
                } else {
                    names.remove(name);
                }
            }
        });
        return names;
    }

    @Override
    boolean write(String path, Bytes content, int mode, Ownership owner) throws IOException {
        Path file = resolve(path);
        Entry.File wanted = new Entry.File(content, mode);
        Entry before = changed.get(file);
        if (wanted.equals(before) || (before == null && isSame(file, content, mode) && owner.isOf(file))) {
            return false;
        }
        failOnConflict(file, before);
        changes.add(new FileChange(path, state(file, before), new FileChange.State.Text(content.toString(), mode)));
        changed.put(file, wanted);
        return true;
    }

    @Override
    boolean link(String path, String target) throws IOException {
        Path link = resolve(path);
        Entry.Link wanted = new Entry.Link(target);
        Entry before = changed.get(link);
        if (wanted.equals(before)
                || (before == null
                        && Files.isSymbolicLink(link)
                        && Files.readSymbolicLink(link).toString().equals(target))) {
            return false;
        }
        changes.add(new FileChange(path, state(link, before), new FileChange.State.Link(target)));
        changed.put(link, wanted);
        return true;
    }

    @Override
    public boolean delete(String path) throws IOException {
        Path file = resolve(path);
        FileChange.State before = state(file, changed.get(file));
        if (before instanceof FileChange.State.Nothing) {
            return false;
        }
        changes.add(new FileChange(path, before, new FileChange.State.Nothing()));
        changed.put(file, new Entry.Gone());
        return true;
    }

    @Override
    void makeFolder(String path, int mode, Ownership owner) throws IOException {
        if (!isFolder(path)) {
            changed.put(resolve(path), new Entry.Folder());
        }
    }

    /// Fails when a real run would find a folder in place of a file, or a file in place of a folder.
    private void failOnConflict(Path file, @Nullable Entry before) throws IOException {
        if (before == null && Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(displayPath(file), null, "is a folder");
        }
        for (Path above = file.getParent(); above != null && above.startsWith(folder()); above = above.getParent()) {
            if (changed.get(above) instanceof Entry.File
                    || (!changed.containsKey(above) && Files.exists(above) && !Files.isDirectory(above))) {
                throw new NotDirectoryException(displayPath(above));
            }
        }
    }

    private static FileChange.State state(Path file, @Nullable Entry before) throws IOException {
        return switch (before) {
            case Entry.File known -> new FileChange.State.Text(known.content().toString(), known.mode());
            case Entry.Link link -> new FileChange.State.Link(link.target());
            case Entry.Folder _, Entry.Gone _ -> new FileChange.State.Nothing();
            case null -> onDisk(file);
        };
    }

    private static FileChange.State onDisk(Path file) throws IOException {
        if (Files.isSymbolicLink(file)) {
            return new FileChange.State.Link(Files.readSymbolicLink(file).toString());
        }
        if (!Files.isRegularFile(file)) {
            return new FileChange.State.Nothing();
        }
        String text = Files.size(file) > MAX_SHOWN
                ? "(%d bytes)".formatted(Files.size(file))
                : new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        return new FileChange.State.Text(text, mode(file));
    }
}
