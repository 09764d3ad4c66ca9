package io.muster.fleetctl;

import io.muster.client.socket.Connection;
import io.muster.common.flags.Flag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The system's `ssh`, with the options of this command line.
final class SecureShell {
    private static final List<Flag> OPTIONS =
            List.of(Options.SSH_USERNAME, Options.SSH_TIMEOUT, Options.KNOWN_HOSTS, Options.STRICT_HOST_KEYS);

    private final OptionValues line;
    private final Programs programs;

    SecureShell(OptionValues line, Programs programs) {
        this.line = line;
        this.programs = programs;
    }

    boolean hasTunnel() {
        return !line.get(Options.TUNNEL).isEmpty();
    }

    /// Whether the command line says how to reach machines by SSH. With a tunnel, most of its options may be for that.
    boolean isWanted() {
        return line.has(Options.SSH_PORT) || (!hasTunnel() && OPTIONS.stream().anyMatch(line::has));
    }

    /// Runs a command on another machine, or a shell when the command is empty.
    ///
    /// @return its exit status, or 255 when there is no connection
    int run(String host, String command) throws CommandFailure, InterruptedException {
        List<String> words = new ArrayList<>(options());
        words.addAll(List.of("-p", line.get(Options.SSH_PORT)));
        if (line.isSet(Options.FORWARD_AGENT)) {
            words.add("-A");
        }
        if (hasTunnel()) {
            List<String> through = new ArrayList<>(options());
            through.addAll(List.of("-W", "%h:%p"));
            through.addAll(tunnel());
            words.addAll(List.of("-o", "ProxyCommand=" + join(through)));
        }
        words.addAll(List.of("--", checked(host)));
        if (!command.isEmpty()) {
            words.add(command);
        }
        return programs.run(words);
    }

    /// Connects to a unix socket of the tunnel's machine.
    Connection forwardTo(Path socket) throws CommandFailure {
        List<String> words = new ArrayList<>(options());
        words.addAll(tunnel());
        words.add(join(List.of("fleetctl", "fd-forward", socket.toString())));
        return open(words);
    }

    /// Connects to a port as the tunnel's machine sees it.
    Connection forwardTo(String hostAndPort) throws CommandFailure {
        List<String> words = new ArrayList<>(options());
        words.addAll(List.of("-W", hostAndPort));
        words.addAll(tunnel());
        return open(words);
    }

    /// The words as one line for a shell.
    static String join(List<String> words) {
        return words.stream()
                .map(word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private Connection open(List<String> words) throws CommandFailure {
        Process ssh = programs.open(words);
        return new StreamConnection(ssh.getInputStream(), ssh.getOutputStream(), ssh::destroy);
    }

    private List<String> options() throws CommandFailure {
        Path knownHosts = Path.of(
                line.get(Options.KNOWN_HOSTS).replaceFirst("^~", programs.env().getOrDefault("HOME", "")));
        try {
            // ssh makes the file, and not its folder
            Files.createDirectories(knownHosts.resolveSibling(""));
        } catch (IOException _) {
            // ssh itself tells that it cannot keep a key, which matters with new hosts only
        }
        return List.of(
                "ssh",
                "-l",
                line.get(Options.SSH_USERNAME),
                "-o",
                "ConnectTimeout=" + Math.max(1, line.number(Options.SSH_TIMEOUT)),
                "-o",
                // quoted, as blanks would part it into several files
                "UserKnownHostsFile=\"" + knownHosts + "\"",
                "-o",
                "StrictHostKeyChecking=" + (line.isSet(Options.STRICT_HOST_KEYS) ? "ask" : "no"));
    }

    private List<String> tunnel() throws CommandFailure {
        String tunnel = line.get(Options.TUNNEL);
        int colon = tunnel.lastIndexOf(':');
        boolean hasPort = (colon >= 0 && colon == tunnel.indexOf(':')) || tunnel.contains("]:");
        String host = hasPort ? tunnel.substring(0, colon) : tunnel;
        String port = hasPort ? tunnel.substring(colon + 1) : "22";
        return List.of("-p", port, "--", checked(host.replaceAll("^\\[|]$", "")));
    }

    private static String checked(String host) throws CommandFailure {
        if (host.isEmpty() || host.startsWith("-")) {
            throw new CommandFailure("Unable to connect: \"" + host + "\" is no address of a machine");
        }
        return host;
    }
}
