package io.muster.etcdctl;

import io.muster.etcdctl.V3Probe.Health;
import io.muster.etcdctl.V3Probe.Status;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.JsonWriter;
import io.muster.keyspace.wire.MalformedBytesException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// `endpoint health`, `endpoint status` and `member list` in the formats of etcdctl 3.4, which installers parse.
///
/// @param hex whether the JSON member list has hexadecimal IDs
record V3Status(V3Options options, String format, boolean hex, Terminal terminal) {
    /// @param wholeCluster whether to check the client URLs of all members
    ExitCode health(boolean wholeCluster) throws CommandFailure, InterruptedException {
        List<FutureTask<Health>> checks = new ArrayList<>();
        for (String endpoint : endpoints(wholeCluster)) {
            V3Probe probe = probe(List.of(endpoint));
            checks.add(new FutureTask<>(() -> probe.health(endpoint)));
        }
        checks.forEach(Thread::startVirtualThread);
        List<Health> results = new ArrayList<>();
        for (FutureTask<Health> check : checks) {
            try {
                results.add(check.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        printHealth(results);
        if (results.stream().anyMatch(result -> !result.error().isEmpty())) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Error: unhealthy cluster");
        }
        return ExitCode.OK;
    }

    private void printHealth(List<Health> results) {
        if (format.equals("simple")) {
            for (Health result : results) {
                if (result.error().isEmpty()) {
                    terminal.out()
                            .print(result.endpoint() + " is healthy: successfully committed proposal: took = "
                                    + took(result) + "\n");
                } else {
                    terminal.printError(
                            result.endpoint() + " is unhealthy: failed to commit proposal: " + result.error());
                }
            }
            terminal.out().flush();
            return;
        }
        print(
                List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"),
                results.stream()
                        .map(r -> quoted("Endpoint", r.endpoint())
                                + field("Health", r.error().isEmpty()) + field("Took", took(r))
                                + field("Error", r.error()) + "\n")
                        .collect(Collectors.joining()),
                results.stream()
                        .map(r -> List.of(r.endpoint(), String.valueOf(r.error().isEmpty()), took(r), r.error()))
                        .toList(),
                json -> json.list(results, (item, result) -> {
                    item.open().member("endpoint", result.endpoint());
                    item.member("health").raw(String.valueOf(result.error().isEmpty()));
                    item.member("took", took(result));
                    if (!result.error().isEmpty()) {
                        item.member("error", result.error());
                    }
                    item.close();
                }));
    }

    ExitCode status(boolean wholeCluster) throws CommandFailure, InterruptedException {
        List<Map.Entry<String, Status>> results = new ArrayList<>();
        List<String> endpoints = endpoints(wholeCluster);
        for (String endpoint : endpoints) {
            V3Probe probe = probe(List.of(endpoint));
            try {
                results.add(Map.entry(endpoint, probe.status()));
            } catch (CommandFailure | MalformedBytesException e) {
                terminal.printError("Failed to get the status of endpoint " + endpoint + " (" + e.getMessage() + ")");
            }
        }
        print(
                List.of(
                        "ENDPOINT",
                        "ID",
                        "VERSION",
                        "DB SIZE",
                        "IS LEADER",
                        "IS LEARNER",
                        "RAFT TERM",
                        "RAFT INDEX",
                        "RAFT APPLIED INDEX",
                        "ERRORS"),
                results.stream().map(r -> fields(r.getKey(), r.getValue())).collect(Collectors.joining()),
                results.stream().map(r -> row(r.getKey(), r.getValue())).toList(),
                json -> json.list(results, (item, result) -> {
                    Status status = result.getValue();
                    item.open()
                            .member("Endpoint", result.getKey())
                            .member("Status")
                            .open();
                    header(item, status, false);
                    item.member("version", status.version()).member("dbSize", 0);
                    item.unsigned("leader", status.leader()).unsigned("raftIndex", status.index());
                    item.unsigned("raftTerm", status.term()).unsigned("raftAppliedIndex", status.index());
                    item.close().close();
                }));
        return results.size() == endpoints.size() ? ExitCode.OK : ExitCode.BAD_ARGUMENTS;
    }

    // The size is that of the v3 database, which a member does not have.
    private static List<String> row(String endpoint, Status status) {
        String index = Long.toUnsignedString(status.index());
        return List.of(
                endpoint,
                Long.toHexString(status.memberId()),
                status.version(),
                "0 B",
                String.valueOf(status.leader() == status.memberId()),
                "false",
                Long.toUnsignedString(status.term()),
                index,
                index,
                errors(status));
    }

    private static String errors(Status status) {
        return status.leader() == 0 ? "etcdserver: no leader" : "";
    }

    ExitCode members() throws CommandFailure, InterruptedException {
        V3Probe probe = probe(options.endpoints());
        List<MemberInfo> members = members(probe);
        Status status = format.equals("json") || format.equals("fields") ? probe.status() : null;
        print(
                List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"),
                (status == null ? "" : header(status))
                        + members.stream().map(V3Status::fields).collect(Collectors.joining()),
                members.stream()
                        .map(member -> List.of(
                                Long.toHexString(member.id()),
                                member.name().isEmpty() ? "unstarted" : "started",
                                member.name(),
                                String.join(",", member.peerUrls()),
                                String.join(",", member.clientUrls()),
                                String.valueOf(member.learner())))
                        .toList(),
                json -> {
                    json.open();
                    if (status != null) {
                        header(json, status, hex);
                    }
                    json.member("members", members, this::member).close();
                });
        return ExitCode.OK;
    }

    private void member(JsonWriter json, MemberInfo member) {
        id(json.open(), "ID", member.id(), hex);
        if (!member.name().isEmpty()) {
            json.member("name", member.name());
        }
        json.member("peerURLs", member.peerUrls(), JsonWriter::string);
        if (!member.clientUrls().isEmpty()) {
            json.member("clientURLs", member.clientUrls(), JsonWriter::string);
        }
        if (member.learner()) {
            json.member("isLearner").raw("true");
        }
        json.close();
    }

    private static void header(JsonWriter json, Status status, boolean hex) {
        id(json.member("header").open(), "cluster_id", status.clusterId(), hex);
        id(json, "member_id", status.memberId(), hex);
        json.unsigned("revision", status.revision())
                .unsigned("raft_term", status.term())
                .close();
    }

    private static void id(JsonWriter json, String name, long id, boolean hex) {
        if (hex) {
            json.member(name, Long.toHexString(id));
        } else {
            json.unsigned(name, id);
        }
    }

    // In one write, so that `grep -q` cannot close the pipe in between.
    private void print(List<String> heads, String fields, List<List<String>> rows, Consumer<JsonWriter> asJson) {
        terminal.out()
                .print(
                        switch (format) {
                            case "json" -> {
                                JsonWriter json = new JsonWriter();
                                asJson.accept(json);
                                yield new String(json.toByteArray(), StandardCharsets.UTF_8) + "\n";
                            }
                            case "table" -> V3Table.of(heads, rows) + "\n";
                            case "fields" -> fields;
                            default ->
                                rows.stream()
                                        .map(row -> String.join(", ", row) + "\n")
                                        .collect(Collectors.joining());
                        });
    }

    private static String header(Status status) {
        return unsigned("ClusterID", status.clusterId())
                + unsigned("MemberID", status.memberId())
                + unsigned("Revision", status.revision())
                + unsigned("RaftTerm", status.term());
    }

    private static String fields(String endpoint, Status status) {
        return header(status) + quoted("Version", status.version()) + field("DBSize", 0)
                + unsigned("Leader", status.leader()) + field("IsLearner", false)
                + unsigned("RaftIndex", status.index())
                + unsigned("RaftTerm", status.term()) + unsigned("RaftAppliedIndex", status.index())
                + field("Errors", "[" + errors(status) + "]") + quoted("Endpoint", endpoint) + "\n";
    }

    private static String fields(MemberInfo member) {
        StringBuilder text = new StringBuilder(unsigned("ID", member.id())).append(quoted("Name", member.name()));
        member.peerUrls().forEach(url -> text.append(quoted("PeerURL", url)));
        member.clientUrls().forEach(url -> text.append(quoted("ClientURL", url)));
        return text + field("IsLearner", member.learner()) + "\n";
    }

    private static String unsigned(String name, long value) {
        return field(name, Long.toUnsignedString(value));
    }

    private static String quoted(String name, String value) {
        return field(name, new String(new JsonWriter().string(value).toByteArray(), StandardCharsets.UTF_8));
    }

    private static String field(String name, Object value) {
        return "\"" + name + "\" : " + value + "\n";
    }

    private static String took(Health result) {
        return String.format(Locale.ROOT, "%.6fms", result.took().toNanos() / 1e6);
    }

    private List<String> endpoints(boolean wholeCluster) throws CommandFailure, InterruptedException {
        if (!wholeCluster) {
            return options.endpoints();
        }
        List<String> urls = members(probe(options.endpoints())).stream()
                .flatMap(member -> member.clientUrls().stream())
                .toList();
        if (urls.isEmpty()) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Error: no member has published a client URL");
        }
        return urls;
    }

    private static List<MemberInfo> members(V3Probe probe) throws CommandFailure, InterruptedException {
        try {
            return probe.members();
        } catch (CommandFailure | MalformedBytesException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Error: cannot list the members: " + e.getMessage());
        }
    }

    private V3Probe probe(List<String> endpoints) throws CommandFailure {
        return new V3Probe(options.cluster(endpoints), options.commandTimeout());
    }
}
