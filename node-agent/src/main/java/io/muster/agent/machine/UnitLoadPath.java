package io.muster.agent.machine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The load path of systemd, where unit files and drop-ins are found.
public final class UnitLoadPath {
    /// The folders by priority. A file hides files of the same name in later folders.
    private static final List<String> FOLDERS = List.of(
            "/etc/systemd/system/",
            "/run/systemd/system/",
            "/usr/local/lib/systemd/system/",
            "/usr/lib/systemd/system/",
            "/lib/systemd/system/");

    private UnitLoadPath() {}

    /// The path of a unit file.
    static Optional<String> find(Root root, String unit) throws IOException {
        for (String folder : FOLDERS) {
            if (root.read(folder + unit).isPresent()) {
                return Optional.of(folder + unit);
            }
        }
        return Optional.empty();
    }

    /// Whether a unit has a file, or is an instance of a template that has one.
    static boolean has(Root root, String unit) throws IOException {
        return find(root, unit).isPresent()
                || find(root, unit.replaceFirst("@.*\\.", "@.")).isPresent();
    }

    /// The text of a unit file.
    public static Optional<String> text(Root root, String unit) throws IOException {
        Optional<String> path = find(root, unit);
        return path.isPresent() ? root.read(path.get()) : Optional.empty();
    }

    /// The texts of a unit's drop-ins, sorted by file name across all folders.
    public static List<String> dropIns(Root root, String unit) throws IOException {
        SortedMap<String, String> paths = new TreeMap<>();
        for (String folder : FOLDERS) {
            for (String name : root.files(folder + unit + ".d")) {
                if (name.endsWith(".conf")) {
                    paths.putIfAbsent(name, folder + unit + ".d/" + name);
                }
            }
        }
        List<String> texts = new ArrayList<>();
        for (String path : paths.values()) {
            root.read(path).ifPresent(texts::add);
        }
        return texts;
    }
}
