package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.flags.Flag;
import io.muster.common.os.Reason;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.Printer;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.etcdctl.v3.TerminalTable;
import io.muster.etcdctl.v3.V3Command;
import io.muster.etcdctl.v3.V3Options;
import io.muster.etcdctl.v3.V3Table;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MessageJson;
import io.muster.traffic.inventory.ClientJson;
import io.muster.traffic.inventory.ClientRow;
import io.muster.traffic.inventory.ClusterClients;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The command `clients`. Any member reports the clients of all.
final class ClientsCommand {
    private static final Flag WATCH = Flag.toggle("watch", "refresh every 2 seconds, until interrupted");
    private static final Flag OUTPUT =
            Flag.text("output", "simple or json, like --write-out").withLetter("o");
    private static final Duration REFRESH = Duration.ofSeconds(2);
    private static final int WATCHED_ROWS = 30;
    private static final String CLEAR_SCREEN = "\033[H\033[2J";
    private static final List<String> HEADS = List.of(
            "NAME",
            "ADDRESS",
            "REQ/S",
            "BYTES/S",
            "LIMIT",
            "WATCHES",
            "PREFIXES",
            "LAST USE",
            "ISSUER",
            "EXPIRES",
            "MEMBERS",
            "NOTES");
    private static final List<String> TERMINAL_HEADS = List.of(
            "NAME",
            "ADDRESS",
            "REQ/S",
            "BYTES/S",
            "LIMIT",
            "WATCHES",
            "TOP PREFIX",
            "SEEN",
            "EXPIRES",
            "ISSUER",
            "SERIAL",
            "MEMBERS");

    private final V3Options options;
    private final Printer printer;
    private final boolean json;
    private final List<String> urls;

    private ClientsCommand(Invocation run) throws CommandFailure {
        String output = run.line().text(OUTPUT);
        if (!List.of("", "simple", "json").contains(output)) {
            throw Invocation.usage("clients has no output format '" + output + "'; use simple or json");
        }
        this.json = output.isEmpty() ? run.printer().format() == Format.JSON : output.equals("json");
        this.options = run.options();
        this.printer = run.printer();
        this.urls = new ArrayList<>(options.endpoints());
    }

    static V3Command command() {
        return V3Command.leaf(
                        "clients",
                        "list the clients of all members, the busiest first",
                        "",
                        List.of(WATCH, OUTPUT),
                        ClientsCommand::run)
                .printing(Format.SIMPLE, Format.TABLE, Format.JSON);
    }

    private static ExitCode run(Invocation run) throws CommandFailure, InterruptedException {
        run.expect(0, 0, "clients takes no arguments");
        var command = new ClientsCommand(run);
        if (!run.line().isSet(WATCH)) {
            command.print(command.fetch(), Integer.MAX_VALUE);
            return ExitCode.OK;
        }
        command.refresh(command.fetch());
        while (true) {
            command.printer.flush();
            Thread.sleep(REFRESH);
            try {
                command.refresh(command.fetch());
            } catch (CommandFailure e) {
                command.printer.warn(e.lines());
            }
        }
    }

    private void refresh(ClusterClients report) {
        if (!json) {
            printer.line((Boolean.getBoolean("muster.terminal") ? CLEAR_SCREEN : "")
                    + Instant.ofEpochSecond(report.time()) + ": "
                    + Math.min(WATCHED_ROWS, report.clients().size()) + " of "
                    + report.clients().size() + " clients");
        }
        print(report, WATCHED_ROWS);
    }

    private void print(ClusterClients report, int rowsMax) {
        if (json) {
            printer.line(ClientJson.write(report));
        } else {
            List<ClientRow> rows = ClientRow.of(report, rowsMax);
            printer.line(
                    printer.format() == Format.SIMPLE && TerminalTable.isWanted()
                            ? forTerminal(rows)
                            : V3Table.of(
                                    HEADS,
                                    rows.stream().map(ClientsCommand::cells).toList()));
            report.restarts().forEach(restart -> printer.warn("Note: " + restart));
        }
        report.gaps().forEach(gap -> printer.warn("Warning: " + gap));
    }

    private static List<String> cells(ClientRow row) {
        return List.of(
                row.name(),
                row.address(),
                row.requests(),
                row.bytes(),
                row.limit(),
                row.watches(),
                String.join(", ", row.prefixes()),
                row.lastUse(),
                row.issuer(),
                row.expires(),
                row.members(),
                Stream.concat(row.connected() ? Stream.of("connected") : Stream.empty(), row.notes().stream())
                        .collect(Collectors.joining(", ")));
    }

    static String forTerminal(List<ClientRow> rows) {
        return TerminalTable.of(
                TERMINAL_HEADS,
                TERMINAL_HEADS.indexOf("EXPIRES"),
                rows.stream().map(ClientsCommand::terminalRow).toList());
    }

    private static TerminalTable.Row terminalRow(ClientRow row) {
        return new TerminalTable.Row(
                List.of(
                        row.name(),
                        row.address(),
                        row.requests(),
                        row.bytes(),
                        row.limit(),
                        row.watches(),
                        row.prefixes().isEmpty() ? "" : row.prefixes().getFirst(),
                        row.seen(),
                        row.expiryDate(),
                        row.issuer(),
                        row.serial(),
                        row.members()),
                String.join(", ", row.notes()));
    }

    private ClusterClients fetch() throws CommandFailure {
        List<String> errors = new ArrayList<>();
        for (int i = 0; i < urls.size(); i++) {
            String url = urls.get(i);
            try {
                HttpResponse response = get(url, ClusterClients.PATH);
                if (response.status() == 200) {
                    urls.addFirst(urls.remove(i));
                    return ClientJson.read(response.text(), ClusterClients.class);
                }
                errors.add(url + ": " + explain(response));
                if (response.status() == 404) {
                    addOtherMembers(url);
                }
            } catch (IOException | MalformedBytesException e) {
                errors.add(url + ": " + Reason.of(e));
            }
        }
        throw Invocation.failure(ExitCode.BAD_ARGUMENTS, "cannot list the clients: " + String.join("; ", errors));
    }

    // During an upgrade, another member may have the route.
    private void addOtherMembers(String url) throws IOException, CommandFailure {
        HttpResponse response = get(url, Diagnosis.PATH);
        if (response.status() == 200) {
            boolean secure = options.endpoint(url).url().startsWith("https:");
            Diagnosis.read(response.body()).clientUrls().stream()
                    .filter(other -> !urls.contains(other) && (!secure || other.startsWith("https:")))
                    .forEach(urls::add);
        }
    }

    private HttpResponse get(String url, String path) throws IOException, CommandFailure {
        return options.cluster(List.of(url)).askOne(options.endpoint(url), HttpRequest.get(path));
    }

    private static String explain(HttpResponse response) {
        return switch (response.status()) {
            case 401 ->
                "insufficient credentials; give --user with the root role (of v2, if both APIs have authentication),"
                        + " a certificate of such a user, or --cluster-secret-file";
            case 404 -> "this server keeps no list of clients; it needs a release of Muster after 0.3.0";
            default ->
                MessageJson.read(response.body())
                        .orElseGet(() -> "HTTP status " + response.status() + " "
                                + response.text().lines().findFirst().orElse(""))
                        .replaceAll("\\p{Cc}", " ");
        };
    }
}
