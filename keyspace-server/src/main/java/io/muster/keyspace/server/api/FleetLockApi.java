package io.muster.keyspace.server.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.javalin.http.Context;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.reboot.LockOutcome;
import io.muster.keyspace.reboot.Quorum;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.server.raft.MemberView;
import io.muster.keyspace.server.web.Routes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// The reboot lock for clients that speak FleetLock: `/v1/pre-reboot` takes a place, `/v1/steady-state` gives it back.
/// Both may be repeated. Source: Zincati's page "FleetLock protocol".
final class FleetLockApi {
    private static final Pattern GROUP = Pattern.compile("[a-zA-Z0-9.-]+");
    /// The group of clients that name none; they share the lock of locksmith's machines without a group.
    private static final String NO_GROUP = "default";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final MemberView member;

    /// @param id of the machine
    private record Client(String id, String group) {}

    private interface Request {
        CompletableFuture<LockOutcome> send(RebootLock lock, String id);
    }

    FleetLockApi(MemberView member) {
        this.member = member;
    }

    void addTo(Routes routes) {
        routes.serve("/v1/pre-reboot", "POST", context -> serve(context, (lock, id) -> hold(context, lock, id)));
        routes.serve("/v1/steady-state", "POST", context -> serve(context, RebootLock::release));
    }

    private void serve(Context context, Request request) {
        if (!"true".equals(context.header("fleet-lock-protocol"))) {
            refuse(context, 400, "no_fleet_lock_header", "the header fleet-lock-protocol: true is missing");
            return;
        }
        Client client;
        try {
            client = client(context.bodyAsBytes());
        } catch (IllegalArgumentException e) {
            refuse(context, 400, "invalid_request", String.valueOf(e.getMessage()));
            return;
        }
        Keyspace keyspace = member.keyspace();
        RebootLock lock =
                new RebootLock(keyspace::submit, keyspace::get, client.group().equals(NO_GROUP) ? "" : client.group());
        context.future(() -> request.send(lock, client.id()).thenAccept(outcome -> {
            switch (outcome) {
                case LockOutcome.Done _ -> context.status(200);
                // it may have been given back before
                case LockOutcome.Refused refused
                when refused.reason() == LockOutcome.Reason.NOT_HELD -> context.status(200);
                case LockOutcome.Refused refused -> refuse(context, refused);
            }
        }));
    }

    private static Client client(byte[] body) {
        JsonNode parameters;
        try {
            parameters = JSON.readTree(body).path("client_params");
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is no JSON; it needs client_params with id and group", e);
        }
        String id = parameters.path("id").asText();
        String group = parameters.path("group").asText();
        if (id.isEmpty()) {
            throw new IllegalArgumentException("client_params has no id; give the machine's");
        }
        if (!GROUP.matcher(group).matches()) {
            throw new IllegalArgumentException(
                    "client_params has the group '" + group + "'; use letters, digits, dots and dashes");
        }
        return new Client(id, group);
    }

    /// Looks members up by name, so not on the thread of the request.
    private CompletableFuture<LockOutcome> hold(Context context, RebootLock lock, String id) {
        String client = context.req().getRemoteAddr();
        return CompletableFuture.supplyAsync(() -> quorum(client), Thread::startVirtualThread)
                .thenCompose(quorum -> lock.hold(id, quorum));
    }

    private Quorum quorum(String client) {
        return new Quorum(
                member.members().stream().map(each -> state(each, client)).toList());
    }

    private Quorum.Member state(MemberInfo each, String client) {
        String name = each.name().isEmpty() ? each.hexId() : each.name();
        boolean isThis = each.id() == member.id();
        return new Quorum.Member(
                each.hexId(), name, isThis || member.isConnected(each.id()), runsAt(client, each, isThis));
    }

    /// A machine is known by the address that it asks from.
    private static boolean runsAt(String client, MemberInfo member, boolean isThis) {
        try {
            InetAddress address = InetAddress.getByName(client);
            if (address.isLoopbackAddress()) {
                return isThis;
            }
            for (String url : member.peerUrls()) {
                if (List.of(InetAddress.getAllByName(URI.create(url).getHost())).contains(address)) {
                    return true;
                }
            }
        } catch (UnknownHostException _) {
            // then it is not where the client is
        }
        return false;
    }

    private static void refuse(Context context, LockOutcome.Refused refused) {
        switch (refused.reason()) {
            case FULL ->
                refuse(context, 409, "failed_lock_semaphore_full", "other machines reboot now: " + refused.text());
            case UNSAFE -> refuse(context, 409, "failed_lock_unsafe", refused.text());
            case UNREADABLE -> refuse(context, 500, "unreadable_lock", refused.text());
            case UNAVAILABLE, HELD, NOT_HELD -> refuse(context, 503, "keyspace_unavailable", refused.text());
        }
    }

    private static void refuse(Context context, int status, String kind, String value) {
        Map<String, String> fault = new LinkedHashMap<>();
        fault.put("kind", kind);
        fault.put("value", value);
        context.status(status).json(fault);
    }
}
