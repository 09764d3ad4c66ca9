package io.muster.agent.machine;

import io.muster.common.os.UserLocale;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runner of programs on the system of this process.
///
/// @param isLive false for a dry run, in which every change counts as successful
public record ProcessRunner(boolean isLive) implements CommandRunner {
    @Override
    public Result run(String input, List<String> command) throws IOException {
        return isLive ? start(input, command) : new Result(0, "");
    }

    @Override
    public Result query(List<String> command) throws IOException {
        return start("", command);
    }

    private static Result start(String input, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        UserLocale.restore(builder.environment());
        builder.environment().put("LC_ALL", "C");
        builder.environment().put("SYSTEMD_PAGER", "");
        Process process = builder.start();
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // the program ended without reading its input; the exit code tells more
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.onExit().join().exitValue(), output.strip());
    }
}
