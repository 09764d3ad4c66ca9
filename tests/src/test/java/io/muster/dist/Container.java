package io.muster.dist;

import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// One container. Everything is asked from inside it, so it does not matter whether its network can be reached from
/// here.
record Container(DockerEngine docker, String name) {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /// Runs a program in it, which may fail.
    Command exec(String... command) {
        List<String> line = new ArrayList<>(List.of("exec", name));
        line.addAll(List.of(command));
        return docker.attempt(line);
    }

    /// What a line of shell prints; it must not fail.
    String shell(String line) {
        return docker.run("exec", name, "sh", "-c", line).strip();
    }

    /// Repeats a line of shell until its output is as wanted; a failure shows the journal.
    void await(String line, Predicate<String> wanted) {
        try {
            Eventually.await(
                    line + " on " + name,
                    LIMIT,
                    () -> exec("sh", "-c", line).output().strip(),
                    wanted);
        } catch (IllegalStateException e) {
            throw new AssertionError(e.getMessage() + "\n" + journal(), e);
        }
    }

    /// Waits until systemd responds and has finished the early boot.
    void awaitSystemd() {
        await("systemctl is-active basic.target", "active"::equals);
    }

    /// Writes files, given by absolute path, also before the first start. Their directories get mode 0755 and owner
    /// root.
    void write(Map<String, String> files) throws IOException {
        Path root = Files.createTempDirectory("muster-files-");
        try {
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path copy = root.resolve(file.getKey().substring(1));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, file.getValue());
            }
            Command.run(root, "chmod", "-R", "u=rwX,go=rX", ".");
            docker.run("cp", root + "/.", name + ":/");
        } finally {
            Command.run(Path.of("/"), "rm", "-rf", root.toString());
        }
    }

    /// What is at an address, its head included.
    ///
    /// @param url `http://HOST:PORT/PATH`
    /// @param accept the type asked for
    String fetch(String url, String accept) {
        String[] parts = url.split("/", 4);
        String target = parts[2].replace(':', '/');
        String request =
                "GET /%s HTTP/1.0\\r\\nHost: %s\\r\\nAccept: %s\\r\\n\\r\\n".formatted(parts[3], parts[2], accept);
        return exec("bash", "-c", "exec 3<>/dev/tcp/%s && printf '%s' >&3 && cat <&3".formatted(target, request))
                .output();
    }

    /// The last lines of its journal, for a failure's message.
    String journal() {
        return exec("journalctl", "--no-pager", "--lines=80").output();
    }
}
