package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.os.Reason;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The standard streams of a command. Text is UTF-8 in every locale.
record Terminal(InputStream in, PrintStream out, PrintStream err, Palette palette) {
    /// Prints and flushes a line, so that the reader of a pipe gets it at once.
    ///
    /// @return false when standard output is closed
    boolean printLine(String line) {
        out.print(line + "\n");
        return !out.checkError();
    }

    void printError(String line) {
        err.print(line + "\n");
        err.flush();
    }

    /// Whether the process's standard error is a terminal.
    static boolean errorsGoToTerminal() {
        try {
            String device = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
            return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
        } catch (IOException e) {
            return false;
        }
    }

    /// Reads standard input to its end.
    String readAll() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    /// Like [#readAll], but fails instead of replacing bytes that are not UTF-8.
    String readText() throws IOException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(in.readAllBytes()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IOException("it is not UTF-8 text; encode it with base64", e);
        }
    }

    /// Asks for a secret without showing it. Without a terminal, it is the next line of standard input.
    String secret(String prompt) throws CommandFailure {
        Optional<Console> console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (console.isPresent()) {
            char[] typed = console.get().readPassword("%s", prompt);
            return typed == null ? "" : new String(typed);
        }
        // `etcdctl ls | grep` has no console, although its input is a terminal.
        if (!stty("-echo")) {
            return line();
        }
        Thread atShutdown = new Thread(() -> stty("echo"));
        Runtime.getRuntime().addShutdownHook(atShutdown);
        try {
            err.print(prompt);
            err.flush();
            return line();
        } finally {
            printError("");
            stty("echo");
            Runtime.getRuntime().removeShutdownHook(atShutdown);
        }
    }

    // The rest of the input stays unread, such as the value of `set`.
    private String line() throws CommandFailure {
        var line = new ByteArrayOutputStream();
        try {
            for (int octet = in.read(); octet >= 0 && octet != '\n'; octet = in.read()) {
                line.write(octet);
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "cannot read the password: " + Reason.of(e));
        }
        String text = line.toString(StandardCharsets.UTF_8);
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }

    /// Changes a terminal setting. Returns false when standard input is no terminal.
    private static boolean stty(String setting) {
        try {
            return new ProcessBuilder("stty", setting)
                            .redirectInput(Redirect.INHERIT)
                            .redirectOutput(Redirect.DISCARD)
                            .redirectError(Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
