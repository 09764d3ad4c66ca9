package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Step;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/// A disk with the home folder of a user joe. Only root can create one.
record HomeDisk(Path disk) {
    static final int JOE = 4321;

    static HomeDisk in(Path disk) throws IOException {
        Prerequisites.root();
        HomeDisk made = new HomeDisk(disk);
        made.write("etc/passwd", "root:x:0:0:root:/root:/bin/bash\njoe:x:4321:4321::/home/joe:/bin/bash\n");
        made.write("etc/group", "root:x:0:\njoe:x:4321:\n");
        made.write("root/secret", "root's own\n");
        made.joes(Files.createDirectories(disk.resolve("home/joe")));
        return made;
    }

    Path path(String name) {
        return disk.resolve(name);
    }

    Path write(String name, String text) throws IOException {
        Path file = path(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /// A folder of joe's.
    Path folder(String name) throws IOException {
        return joes(Files.createDirectory(path(name)));
    }

    /// A file of joe's.
    Path file(String name, String text) throws IOException {
        return joes(Files.writeString(path(name), text));
    }

    /// A link of joe's.
    Path link(String name, String target) throws IOException {
        return joes(Files.createSymbolicLink(path(name), Path.of(target)));
    }

    private Path joes(Path path) throws IOException {
        Files.setAttribute(path, "unix:uid", JOE, LinkOption.NOFOLLOW_LINKS);
        Files.setAttribute(path, "unix:gid", JOE, LinkOption.NOFOLLOW_LINKS);
        return path;
    }

    int owner(String name) throws IOException {
        return (int) Files.getAttribute(path(name), "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }

    String read(String name) throws IOException {
        return Files.readString(path(name));
    }

    StepResult authorize(String... keys) throws IOException, StepFailed {
        return perform(new Step.AuthorizeKeys("joe", "coreos-cloudinit", List.of(keys), "users[0]"));
    }

    StepResult writeFile(String path, String text) throws IOException, StepFailed {
        return perform(new Step.WriteFile(path, Bytes.of(text), 0644, null, "write_files[0]"));
    }

    StepResult perform(Step step) throws IOException, StepFailed {
        return new RootMachine(Root.at(disk)).perform(step);
    }
}
