package io.muster.bench.felt;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// What one downloads, and what it takes on the disk.
final class ImageSizes {
    private static final List<String> LARGEST = List.of("runtime", "lib", "cds");

    private ImageSizes() {}

    static void print(Image image, PrintStream out) throws IOException {
        out.println();
        // `./muster package` puts both beside the image.
        Path beside = image.home().resolveSibling(".").normalize();
        try (DirectoryStream<Path> packed = Files.newDirectoryStream(beside, "muster[-_]*.{deb,tar.gz}")) {
            for (Path file : packed) {
                out.println(file.getFileName() + " " + megabytes(file));
            }
        }
        StringBuilder line = new StringBuilder("unpacked distribution " + megabytes(image.home()));
        for (String part : LARGEST) {
            if (Files.exists(image.home().resolve(part))) {
                line.append(", ")
                        .append(part)
                        .append(' ')
                        .append(megabytes(image.home().resolve(part)));
            }
        }
        out.println(line);
    }

    private static String megabytes(Path path) throws IOException {
        return Math.round(Directories.size(path) / 1e6) + " MB";
    }
}
