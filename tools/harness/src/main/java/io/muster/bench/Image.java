package io.muster.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The runnable image from `./muster build`.
public record Image(Path home) {
    public Image {
        if (!Files.isDirectory(home.resolve("bin"))) {
            throw new IllegalArgumentException("no image at " + home + "; make it with ./muster build");
        }
    }

    /// The image in the system property `muster.image`, else the one below the current directory.
    public static Image current() {
        return new Image(Path.of(System.getProperty("muster.image", "dist/target/muster"))
                .toAbsolutePath()
                .normalize());
    }

    /// The launcher of a program, for instance `etcdctl`.
    public Path program(String name) {
        return home.resolve("bin").resolve(name);
    }

    /// Whether programs start as fast as they can. The archives of ready-made classes know the jars by their times,
    /// which a plain copy of an image does not keep.
    public boolean startsFast() {
        try {
            ProcessBuilder version = new ProcessBuilder(program("etcdctl").toString(), "--version")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            version.environment().put("MUSTER_JAVA_OPTS", "-Xshare:on");
            return version.start().waitFor() == 0;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run etcdctl of " + home, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while etcdctl ran", e);
        }
    }
}
