package io.muster.fleetctl;

import io.muster.client.socket.Connection;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.unit.TargetState;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// The verbs that run a program on the machine of a unit.
final class RemoteVerbs {
    private static final OptionalInt NOTHING = OptionalInt.empty();

    private RemoteVerbs() {}

    static int status(Session session) throws IOException, CommandFailure, InterruptedException {
        int exitCode = 0;
        boolean first = true;
        for (String word : words(session, "One unit file must be provided")) {
            StoredUnit unit = existing(session, word);
            if (unit.isGlobal()) {
                throw new CommandFailure("Unable to retrieve status of global unit " + unit.name() + ".");
            }
            if (unit.current() == TargetState.INACTIVE) {
                throw new CommandFailure("Unit " + unit.name() + " does not appear to be loaded.");
            }
            session.out().print(first ? "" : "\n");
            first = false;
            OptionalInt told = asksDaemon(session, unit) ? new DaemonRoute(session, unit.name()).status() : NOTHING;
            int code = told.isPresent()
                    ? told.getAsInt()
                    : run(session, unit.machine().orElse(""), statusOf(unit.name()));
            exitCode = exitCode == 0 ? code : exitCode;
        }
        return exitCode;
    }

    static int journal(Session session) throws IOException, CommandFailure, InterruptedException {
        StoredUnit unit = existing(
                session, words(session, "One unit file must be provided.").getFirst());
        if (unit.isGlobal()) {
            throw new CommandFailure("Unable to retrieve journal of global unit " + unit.name() + ".");
        }
        if (unit.current() == TargetState.INACTIVE) {
            throw new CommandFailure("Unit " + unit.name() + " does not appear to be running.");
        }
        OptionValues line = session.line();
        if (asksDaemon(session, unit)) {
            OptionalInt told = new DaemonRoute(session, unit.name())
                    .journal(line.number(Options.LINES), line.get(Options.OUTPUT), line.isSet(Options.FOLLOW));
            if (told.isPresent()) {
                return told.getAsInt();
            }
        }
        List<String> command = new ArrayList<>(line.isSet(Options.SUDO) ? List.of("sudo") : List.of());
        command.addAll(List.of("journalctl", "--unit", unit.name(), "--no-pager"));
        command.addAll(List.of("-n", String.valueOf(line.number(Options.LINES))));
        command.addAll(List.of("--output", line.get(Options.OUTPUT)));
        command.addAll(line.isSet(Options.FOLLOW) ? List.of("-f") : List.of());
        return run(session, unit.machine().orElse(""), command);
    }

    static int ssh(Session session) throws IOException, CommandFailure, InterruptedException {
        OptionValues line = session.line();
        List<String> words = line.words();
        String machine = line.get(Options.MACHINE);
        String unit = line.get(Options.UNIT);
        if (!machine.isEmpty() && !unit.isEmpty()) {
            throw new CommandFailure("Both machine and unit flags provided, please specify only one.");
        }
        if (machine.isEmpty() && unit.isEmpty()) {
            String target = words(session, "Unable to proceed: one machine or unit must be provided")
                    .getFirst();
            words = words.subList(1, words.size());
            machine = target;
            unit = target;
        }
        String id = find(session, machine, unit)
                .orElseThrow(() -> new CommandFailure("Unable to proceed: could not find matching unit or machine"));
        String command = String.join(" ", words);
        if (!session.isHere(id)) {
            return session.shell().run(address(session, id), command);
        }
        String shell = session.programs().env().getOrDefault("SHELL", "/bin/sh");
        // like sshd, which gives the command to a shell as well
        return session.programs().run(command.isEmpty() ? List.of(shell) : List.of(shell, "-c", command));
    }

    /// Joins standard input and output to a socket, until the socket's side has ended.
    static int forward(Session session) throws IOException, CommandFailure {
        Path socket = Path.of(words(session, "Provide the path of a socket").getFirst());
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
                Connection connection = StreamConnection.of(channel)) {
            Thread.ofPlatform().daemon().start(() -> send(session.in(), channel));
            byte[] buffer = new byte[8192];
            for (int size = connection.in().read(buffer);
                    size >= 0;
                    size = connection.in().read(buffer)) {
                session.out().write(buffer, 0, size);
                session.out().flush();
            }
            return 0;
        } catch (IOException e) {
            throw new CommandFailure("Unable to forward to " + socket + ": " + e.getMessage());
        }
    }

    private static void send(InputStream in, SocketChannel channel) {
        byte[] buffer = new byte[8192];
        try {
            for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
                ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, size);
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            }
            channel.shutdownOutput();
        } catch (IOException _) {
            // the other direction sees the end of the socket, too, and tells it
        }
    }

    private static Optional<String> find(Session session, String machine, String unit)
            throws IOException, CommandFailure {
        List<String> ids = session.fleet().machines().stream()
                .map(Machine::id)
                .filter(id -> !machine.isEmpty() && id.startsWith(machine))
                .toList();
        // an ambiguous prefix such as "db" may still name a unit
        if (unit.isEmpty() && ids.size() > 1) {
            throw new CommandFailure("Unable to proceed: found more than one machine");
        }
        Optional<String> byId = ids.size() == 1 ? Optional.of(ids.getFirst()) : Optional.empty();
        Optional<StoredUnit> stored =
                unit.isEmpty() ? Optional.empty() : session.fleet().unit(new UnitArgument(unit).name());
        Optional<String> byUnit = stored.flatMap(StoredUnit::machine);
        if (unit.isEmpty() && byId.isEmpty()) {
            throw new CommandFailure("Unable to proceed: machine does not exist");
        }
        if (machine.isEmpty() && stored.filter(found -> !found.isGlobal()).isEmpty()) {
            throw new CommandFailure(
                    "Unable to proceed: " + (stored.isEmpty() ? "unit does not exist" : "global units unsupported"));
        }
        if (byId.isPresent() && byUnit.isPresent() && !byId.equals(byUnit)) {
            throw new CommandFailure("Unable to proceed: ambiguous argument, both machine and unit found for `" + unit
                    + "`. Use --machine or --unit.");
        }
        return byId.or(() -> byUnit);
    }

    private static boolean asksDaemon(Session session, StoredUnit unit) {
        return !session.isHere(unit.machine().orElse("")) && !session.shell().isWanted();
    }

    /// As the original does it, but a name may begin with a dash, and is no option then.
    private static List<String> statusOf(String unit) {
        return unit.startsWith("-")
                ? List.of("systemctl", "status", "-l", "--", unit)
                : List.of("systemctl", "status", "-l", unit);
    }

    private static int run(Session session, String machine, List<String> command)
            throws IOException, CommandFailure, InterruptedException {
        session.out().flush();
        return session.isHere(machine)
                ? session.programs().run(command)
                : session.shell().run(address(session, machine), SecureShell.join(command));
    }

    private static String address(Session session, String id) throws IOException, CommandFailure {
        return session.fleet().machines().stream()
                .filter(machine -> machine.id().equals(id))
                .map(Machine::ip)
                .filter(address -> !address.isEmpty())
                .findFirst()
                .orElseThrow(() -> new CommandFailure("Unable to reach machine " + MachineNames.shown(id, false)
                        + ": it is gone, or has published no address (public_ip in its fleet.conf)"));
    }

    private static StoredUnit existing(Session session, String word) throws IOException, CommandFailure {
        String name = new UnitArgument(word).name();
        return session.fleet().unit(name).orElseThrow(() -> new CommandFailure("Unit " + name + " does not exist."));
    }

    private static List<String> words(Session session, String otherwise) throws CommandFailure {
        if (session.line().words().isEmpty()) {
            throw new CommandFailure(otherwise);
        }
        return session.line().words();
    }
}
