package io.muster.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ChangeLog;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.core.ConditionTimeoutException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.MountableFile;

/// A started container. Probes run inside it, so its network need not be reachable from the host.
///
/// @param name for messages
record Container(GenericContainer<?> handle, String name) {
    private static final Duration EXEC_LIMIT = Duration.ofMinutes(5);
    private static final int STOP_SECONDS = 180;
    private static final int DEFAULT_CPU_SHARES = 1024;
    /// As `docker exec` reports an error of the engine.
    private static final int NOT_EXECUTED = 125;

    String id() {
        return handle.getContainerId();
    }

    /// Runs a program, which may fail, as it does while the container is down. Testcontainers' own method has no
    /// timeout.
    Command exec(String... command) {
        DockerClient docker = DockerEngine.client();
        try (Output output = new Output()) {
            String exec = docker.execCreateCmd(id())
                    .withAttachStdout(true)
                    .withAttachStderr(true)
                    // Each installation of the package would take a minute longer.
                    .withEnv(List.of("MUSTER_AOT_CACHE=off"))
                    .withCmd(command)
                    .exec()
                    .getId();
            if (!docker.execStartCmd(exec).exec(output).awaitCompletion(EXEC_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "timeout on " + name + ": " + List.of(command) + "\n" + output.result(NOT_EXECUTED));
            }
            Long exitCode = SlowPoll.await(
                            "the exit code", () -> docker.inspectExecCmd(exec).exec(), state -> !state.isRunning())
                    .getExitCodeLong();
            return output.result(exitCode == null ? NOT_EXECUTED : exitCode.intValue());
        } catch (DockerException e) {
            return new Command(NOT_EXECUTED, "", e.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + List.of(command), e);
        }
    }

    /// The output of a shell command, which must succeed.
    String shell(String line) {
        Command done = exec("sh", "-c", line);
        assertEquals(0, done.exitCode(), () -> line + " on " + name + ":\n" + done.output() + done.errors());
        return done.output().strip();
    }

    /// Starts a shell script without waiting for it.
    void spawn(String script) {
        shell("(" + script + ") >/dev/null 2>&1 &");
    }

    /// Repeats a shell command until its output is as wanted.
    void await(String line, Predicate<String> wanted) {
        await(line, () -> exec("sh", "-c", line).output().strip(), wanted);
    }

    /// Polls; a timeout shows this container's journal.
    <T> T await(String what, Callable<T> probe, Predicate<T> wanted) {
        try {
            return SlowPoll.await(what + " on " + name, probe, wanted);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + "\n" + journal(), e);
        }
    }

    /// Waits until systemd responds and has finished the early boot.
    void awaitSystemd() {
        await("systemctl is-active basic.target", "active"::equals);
    }

    /// Waits until systemd has finished the boot.
    void awaitBoot() {
        await("systemctl is-system-running", state -> state.matches("running|degraded"));
    }

    /// Writes files, given by absolute path, with mode 0644. Missing directories are created.
    void write(Map<String, String> files) {
        files.forEach((path, content) -> handle.copyFileToContainer(Transferable.of(content), path));
    }

    /// Copies a file or a directory without symbolic links from the host.
    void copy(Path file, String target) {
        handle.copyFileToContainer(MountableFile.forHostPath(file), target);
    }

    /// The paths that differ from the image.
    List<String> changedPaths() {
        return DockerEngine.client().containerDiffCmd(id()).exec().stream()
                .map(ChangeLog::getPath)
                .toList();
    }

    /// Gives the container this multiple of another container's CPU time while the cores are busy.
    void weighCpu(int factor) {
        DockerEngine.client()
                .updateContainerCmd(id())
                .withCpuShares(factor * DEFAULT_CPU_SHARES)
                .exec();
    }

    /// Stops the container gracefully and keeps its files.
    void shutDown() {
        DockerEngine.client().stopContainerCmd(id()).withTimeout(STOP_SECONDS).exec();
    }

    /// Sends SIGKILL and waits for the end of the container.
    void kill() {
        DockerEngine.client().killContainerCmd(id()).exec();
    }

    /// Starts the container after [#shutDown] or [#kill].
    void startAgain() {
        DockerEngine.client().startContainerCmd(id()).exec();
    }

    void pause() {
        DockerEngine.client().pauseContainerCmd(id()).exec();
    }

    void unpause() {
        DockerEngine.client().unpauseContainerCmd(id()).exec();
    }

    /// The response to a GET request, with its header.
    String fetch(String url, String accept) {
        return exec("curl", "--silent", "--include", "--header", "Accept: " + accept, url)
                .output();
    }

    /// The last lines of its journal, for a failure's message.
    String journal() {
        return exec("journalctl", "--no-pager", "--lines=80").output();
    }

    private static final class Output extends ResultCallback.Adapter<Frame> {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();

        @Override
        public void onNext(Frame frame) {
            (frame.getStreamType() == StreamType.STDERR ? err : out).writeBytes(frame.getPayload());
        }

        Command result(int exitCode) {
            return new Command(exitCode, out.toString(UTF_8), err.toString(UTF_8));
        }
    }
}
