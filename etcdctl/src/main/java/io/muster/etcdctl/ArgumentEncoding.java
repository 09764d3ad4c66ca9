package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Refuses arguments whose bytes Java has changed while decoding them.
final class ArgumentEncoding {
    private ArgumentEncoding() {}

    static void check(List<String> args, boolean ownsProcess) throws CommandFailure {
        for (String arg : args) {
            if (arg.indexOf('\uFFFD') < 0) {
                continue;
            }
            if (ownsProcess && OriginalLine.hasAddedCommand(args) && wereBytesReplaced()) {
                throw new CommandFailure(
                        ExitCode.BAD_ARGUMENTS,
                        "the argument '" + arg + "' is not UTF-8 and would be changed; encode it, or pass it to the"
                                + " program in an environment variable");
            }
        }
    }

    // Java decodes an invalid byte as U+FFFD, which an argument may also really contain.
    private static boolean wereBytesReplaced() {
        try {
            var _ = Files.readString(Path.of("/proc/self/cmdline"));
            return false;
        } catch (IOException e) {
            return e instanceof CharacterCodingException;
        }
    }
}
