package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.clients.CallerLookup;
import io.muster.api.clients.RequestTrail;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.bytes.JsonWriter;
import io.muster.http.server.Exchange;
import io.muster.http.server.Rejection;
import io.muster.http.server.Routes;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.reboot.LockOutcome;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.reboot.RebootPolicy;
import io.muster.keyspace.store.Survey;
import io.muster.member.MemberStores;
import io.muster.traffic.audit.KeyUse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.http.HttpHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The reboot lock for clients that speak FleetLock: `/v1/pre-reboot` takes a slot, `/v1/steady-state` releases it.
/// Both may be repeated, and need the same permission as locksmith: to write the lock's key. Source: Zincati's page
/// "FleetLock protocol".
final class FleetLockApi {
    private static final Logger LOG = LoggerFactory.getLogger(FleetLockApi.class);

    private static final String PRE_REBOOT = "/v1/pre-reboot";
    private static final int GROUPS_MAX = 100;
    private static final int LOOKUP_SECONDS = 3;

    private static final String HOW_TO_AUTHENTICATE = "put a user with write permission in Zincati's base_url"
            + " (http://USER:PASSWORD@HOST:2379/), or admit all clients with: etcdctl role grant guest --path '"
            + RebootLock.ALL + "/*' --write";

    private final MemberStores member;
    private final V2Rights rights;
    private final VotersApi voters;
    private final V3Admission v3;
    private final MemberHosts hosts = new MemberHosts(InetAddress::getAllByName);
    private final AtomicInteger groupsBeingCreated = new AtomicInteger();
    private final AtomicBoolean warned = new AtomicBoolean();

    private interface Request {
        void serve(Context context, RebootLock lock, FleetLockClient client);
    }

    FleetLockApi(MemberStores member, V2Rights rights, VotersApi voters, V3Admission v3) {
        this.v3 = v3;
        this.voters = voters;
        this.member = member;
        this.rights = rights;
    }

    void addTo(Routes routes) {
        add(routes, PRE_REBOOT, this::preReboot);
        add(routes, "/v1/steady-state", FleetLockApi::steadyState);
    }

    private void add(Routes routes, String path, Request request) {
        routes.serve(
                new Route("POST", path, Audience.KEY_USERS, Body.JSON),
                context -> serve(context, request),
                FleetLockApi::reject);
    }

    private static void reject(Rejection rejection, Exchange exchange) {
        byte[] fault = new JsonWriter()
                .open()
                .member("kind", rejection == Rejection.NO_ROOM ? "keyspace_unavailable" : "invalid_request")
                .member("value", exchange.explain(rejection))
                .close()
                .toByteArray();
        exchange.response().setStatus(rejection.status());
        exchange.response().getHeaders().put(HttpHeader.CONTENT_TYPE, Routes.JSON);
        exchange.response().write(true, ByteBuffer.wrap(fault), exchange.callback());
    }

    private void serve(Context context, Request request) {
        if (!"true".equals(context.header("fleet-lock-protocol"))) {
            refuse(context, 400, "no_fleet_lock_header", "the header fleet-lock-protocol: true is missing");
            return;
        }
        FleetLockClient client;
        try {
            client = FleetLockClient.of(context.bodyAsBytes());
        } catch (IllegalArgumentException e) {
            refuse(context, 400, "invalid_request", String.valueOf(e.getMessage()));
            return;
        }
        Exchange exchange = Exchange.of(context);
        // Releasing a slot rewrites the lock, but adds nothing.
        Keyspace keyspace = exchange.path().equals(PRE_REBOOT)
                ? v3.keyspace(exchange.request(), CallerLookup.of(exchange), RebootLock.ALL.child("semaphore"))
                : member.keyspace();
        RequestTrail trail = RequestTrail.of(exchange.request());
        RebootLock lock = new RebootLock(command -> trail.submit(keyspace, command), keyspace::get, client.group());
        trail.concerns(KeyUse.PUT, lock.key(), false);
        trail.detail("holder", client.id());
        Forbidden refusal = rights.check(CallerLookup.of(Exchange.of(context)), Need.toWrite(lock.key()))
                .orElse(null);
        if (refusal == null) {
            request.serve(context, lock, client);
            return;
        }
        if (!refusal.equals(Forbidden.CREDENTIALS)) {
            refuse(context, refusal.status(), "unauthorized", refusal.message());
            return;
        }
        if (!warned.getAndSet(true)) {
            LOG.warn("rejected a FleetLock client that may not write {}; {}", lock.key(), HOW_TO_AUTHENTICATE);
        }
        context.header("WWW-Authenticate", "Basic realm=\"etcd\"");
        refuse(context, 401, "unauthorized", "no permission to write " + lock.key() + "; " + HOW_TO_AUTHENTICATE);
    }

    private static void steadyState(Context context, RebootLock lock, FleetLockClient client) {
        Routes.respondWhen(context, lock.release(client.id()), outcome -> respond(context, outcome));
    }

    private void preReboot(Context context, RebootLock lock, FleetLockClient client) {
        boolean isNew =
                !client.group().isEmpty() && member.survey().find(lock.key()).isEmpty();
        if (isNew && !reserveGroup()) {
            refuse(
                    context,
                    409,
                    "too_many_groups",
                    "FleetLock creates at most " + GROUPS_MAX + " groups; delete unused ones in " + RebootLock.GROUPS
                            + ", or create this one with: locksmithctl --group=" + client.group() + " set-max 1");
            return;
        }
        CompletableFuture<LockOutcome> outcome = hold(address(context), lock, client.id())
                .whenComplete((_, _) -> {
                    if (isNew) {
                        groupsBeingCreated.decrementAndGet();
                    }
                });
        Routes.respondWhen(context, outcome, result -> respond(context, result));
    }

    // Requests in progress count too, or a burst would pass the limit.
    private boolean reserveGroup() {
        int pending = groupsBeingCreated.incrementAndGet();
        int stored =
                member.survey().find(RebootLock.GROUPS).map(Survey.Row::size).orElse(0);
        if (stored + pending <= GROUPS_MAX) {
            return true;
        }
        groupsBeingCreated.decrementAndGet();
        return false;
    }

    /// A machine is matched to its members by the address that it connects from.
    private CompletableFuture<LockOutcome> hold(InetAddress client, RebootLock lock, String id) {
        if (client.isLoopbackAddress()) {
            return lock.hold(id, policy(Set.of(member.id())));
        }
        return hosts.at(client, member.members())
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), LOOKUP_SECONDS, TimeUnit.SECONDS)
                .thenCompose(here -> here.isPresent()
                        ? lock.hold(id, policy(here.get()))
                        : CompletableFuture.completedFuture(new LockOutcome.Refused(
                                LockOutcome.Reason.UNAVAILABLE,
                                "DNS did not resolve the members' peer URLs in " + LOOKUP_SECONDS + " s; try again")));
    }

    private static InetAddress address(Context context) {
        var connection =
                ServletContextRequest.getServletContextRequest(context.req()).getConnectionMetaData();
        return connection.getRemoteSocketAddress() instanceof InetSocketAddress client
                ? client.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    private Supplier<CompletableFuture<RebootPolicy>> policy(Set<Long> here) {
        return () -> voters.observe().thenApply(seen -> new RebootPolicy(seen, here));
    }

    private static void respond(Context context, LockOutcome outcome) {
        // A slot may have been released before.
        if (outcome instanceof LockOutcome.Refused refused && refused.reason() != LockOutcome.Reason.NOT_HELD) {
            refuse(context, refused);
        } else {
            context.status(200);
        }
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
