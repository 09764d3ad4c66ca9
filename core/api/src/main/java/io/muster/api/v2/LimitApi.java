package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.clients.CallerLookup;
import io.muster.api.v2.MessageRoutes.Denial;
import io.muster.common.admission.Audience;
import io.muster.common.cluster.Feature;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.membership.ClientChange;
import io.muster.keyspace.membership.ClientRecord;
import io.muster.member.MemberView;
import io.muster.member.cluster.JoinProtocol;
import io.muster.traffic.limit.LimitProtocol;
import io.muster.traffic.limit.LimitProtocol.LimitChanged;
import io.muster.traffic.limit.LimitProtocol.LimitList;
import io.muster.traffic.limit.LimitProtocol.LimitedName;
import io.muster.traffic.limit.LimitProtocol.NamedLimit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes of [LimitProtocol].
///
/// @param isRoot whether a user has the root role
/// @param certificates whether clients of this member show certificates
record LimitApi(
        MemberView member, V3Roots v3Roots, Predicate<String> isRoot, boolean hasSecret, BooleanSupplier certificates) {

    private static final Logger LOG = LoggerFactory.getLogger(LimitApi.class);
    private static final String COMMAND = "etcdctl limit";
    private static final String NO_QUORUM = "it has no quorum; start the other members";

    void addTo(MessageRoutes routes) {
        routes.routes().serve(LimitProtocol.LIST, "GET", Audience.ADMIN, this::list);
        routes.add(LimitProtocol.SET, Audience.ADMIN, COMMAND, NamedLimit.class, this::set);
        routes.add(LimitProtocol.REMOVE, Audience.ADMIN, COMMAND, LimitedName.class, this::remove);
    }

    private void list(Context context) {
        Exchange exchange = Exchange.of(context);
        Routes.respondWhen(context, member.keyspace().barrier(), failure -> {
            try {
                authorize(exchange, failure);
                List<NamedLimit> all = limits().entrySet().stream()
                        .map(limit -> new NamedLimit(limit.getKey(), limit.getValue()))
                        .toList();
                context.contentType(Routes.JSON).result(JoinProtocol.write(new LimitList(all)));
            } catch (Denial e) {
                Routes.message(context, e.status, String.valueOf(e.getMessage()));
            }
        });
    }

    private LimitChanged set(NamedLimit limit, Exchange exchange) throws Denial {
        String name = limit.name();
        authorizeChange(name, exchange);
        if (!LimitProtocol.isRate(limit.perSecond())) {
            throw new Denial(400, "invalid rate " + limit.perSecond() + "; " + LimitProtocol.RATE_RULE);
        }
        int version = member.cluster().version();
        if (!Feature.CLIENT_RECORD.isIn(version)) {
            throw new Denial(
                    409,
                    "request limits need cluster version " + Feature.CLIENT_RECORD.version() + ", but the cluster has "
                            + version + "; upgrade and start all members, without --max-cluster-version");
        }
        if (!hasUsers() && CallerLookup.of(exchange).sender().certificateNames().contains(name)) {
            throw new Denial(
                    409, name + " is the name in your own certificate; set its limit with another certificate");
        }
        commit(name, (int) limit.perSecond(), exchange);
        LOG.info("limited {} to {} requests per second", name, limit.perSecond());
        return new LimitChanged(doubt(name));
    }

    private LimitChanged remove(LimitedName limited, Exchange exchange) throws Denial {
        String name = limited.name();
        authorizeChange(name, exchange);
        if (!limits().containsKey(name)) {
            throw new Denial(409, name + " has no limit; etcdctl limit list shows the names");
        }
        commit(name, 0, exchange);
        LOG.info("removed the request limit of {}", name);
        return new LimitChanged("");
    }

    private void authorizeChange(String name, Exchange exchange) throws Denial {
        authorize(exchange, member.keyspace().barrier().join());
        Optional<String> objection = LimitProtocol.objection(name);
        if (objection.isPresent()) {
            throw new Denial(400, "invalid name; " + objection.get());
        }
        // Without authentication, every other client is an administrator.
        for (String own : CallerLookup.of(exchange).sender().certificateNames()) {
            if (!hasUsers() && limits().containsKey(own)) {
                throw new Denial(
                        403, own + " has a request limit, so it cannot change limits; use another certificate");
            }
        }
    }

    // Authentication may have been enabled since the request was admitted.
    private void authorize(Exchange exchange, Optional<Failure> barrier) throws Denial {
        if (barrier.isPresent() || !v3Roots.linearize().join()) {
            throw new Denial(503, NO_QUORUM);
        }
        if (exchange.isDenied()) {
            throw new Denial(401, "Insufficient credentials");
        }
    }

    private void commit(String name, int perSecond, Exchange exchange) throws Denial {
        var change = new ClientChange.SetLimit(name, perSecond);
        if (new AdminChange(member, exchange)
                        .propose(() -> member.change(change))
                        .join()
                instanceof Failure failure) {
            throw failure.code() == ErrorCode.UNAUTHORIZED
                    ? new Denial(401, failure.cause())
                    : new Denial(503, failure.cause() + "; check the result with etcdctl limit list");
        }
        Map<String, Integer> now = limits();
        if (now.getOrDefault(name, 0) != perSecond) {
            throw new Denial(
                    409,
                    !now.containsKey(name) && now.size() >= ClientRecord.MAX_NAMES
                            ? "the cluster already has " + ClientRecord.MAX_NAMES
                                    + " limits, which is the maximum; delete one with etcdctl limit remove"
                            : "another request has changed the limit of " + name + "; see etcdctl limit list");
        }
    }

    /// Why a limit of this name may have no effect; empty if nothing suggests that.
    private String doubt(String name) {
        boolean certified = hasSecret || certificates.getAsBoolean();
        if (!certified && !hasUsers()) {
            return "the limit has no effect, because clients have no names; enable authentication, or require client"
                    + " certificates";
        }
        if (isRoot.test(name)) {
            return "the limit has no effect while " + name + " has the root role; revoke that role";
        }
        if (isUser(name)) {
            return "";
        }
        if (!certified) {
            return "the limit has no effect, because no user is named " + name + "; see etcdctl user list";
        }
        return hasSecret && !member.cluster().clients().issued().containsKey(name)
                ? "the cluster knows no user or certificate named " + name + "; check the name with etcdctl clients"
                : "";
    }

    private boolean hasUsers() {
        return member.access().enabled() || v3Roots.get().enabled();
    }

    private boolean isUser(String name) {
        return (member.access().enabled() && member.access().user(name).isPresent())
                || (v3Roots.get().enabled() && member.v3().state().auth().user(name) != null);
    }

    private Map<String, Integer> limits() {
        return member.cluster().clients().limits();
    }
}
