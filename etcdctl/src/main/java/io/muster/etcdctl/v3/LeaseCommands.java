package io.muster.etcdctl.v3;

import com.google.protobuf.Message;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.JsonWriter;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseLeasesRequest;
import io.muster.grpc.v3.LeaseLeasesResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.grpc.v3.LeaseStatus;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.ResponseHeader;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// The `lease` commands. In JSON, most have the header's fields at the top level, as in etcd's Go client.
final class LeaseCommands {
    private static final String NOT_FOUND = "etcdserver: requested lease not found";

    private LeaseCommands() {}

    static ExitCode grant(Invocation run) throws CommandFailure, InterruptedException {
        run.expect(1, 1, "lease grant command needs TTL argument");
        long ttl = GoText.number(run.words().getFirst(), 10, true, ExitCode.BAD_USAGE, "bad TTL (%s)");
        LeaseGrantResponse lease;
        try {
            lease = run.client().call(LeaseGrantRequest.newBuilder().setTTL(ttl).build(), LeaseGrantResponse.class);
        } catch (CallFailure e) {
            throw Invocation.failure(e.asFailure().code(), "failed to grant lease (" + e.text() + ")");
        }
        Printer out = run.printer();
        out.response(
                lease,
                () -> out.line("lease " + id(lease.getID()) + " granted with TTL(" + lease.getTTL() + "s)"),
                () -> fields(out, lease.getHeader(), lease.getID(), lease.getTTL()),
                json -> open(json, lease.getHeader())
                        .member("ID", lease.getID())
                        .member("TTL", lease.getTTL())
                        .member("Error", lease.getError())
                        .close());
        return ExitCode.OK;
    }

    static ExitCode revoke(Invocation run) throws CommandFailure, InterruptedException {
        long id = argument(run, "lease revoke command needs 1 argument");
        try {
            var response =
                    run.client().call(LeaseRevokeRequest.newBuilder().setID(id).build(), LeaseRevokeResponse.class);
            run.printer().confirmation(response, response.getHeader(), "lease " + id(id) + " revoked");
            return ExitCode.OK;
        } catch (CallFailure e) {
            throw Invocation.failure(e.asFailure().code(), "failed to revoke lease (" + e.text() + ")");
        }
    }

    static ExitCode timeToLive(Invocation run) throws CommandFailure, InterruptedException {
        long id = argument(run, "lease timetolive command needs lease ID as argument");
        boolean withKeys = run.line().isSet(StandardCommands.KEYS);
        var lease = call(
                run,
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys).build(),
                LeaseTimeToLiveResponse.class);
        List<String> keys = lease.getKeysList().stream().map(GoText::text).toList();
        String state = lease.getGrantedTTL() == 0 && lease.getTTL() == -1
                ? "already expired"
                : "granted with TTL(" + lease.getGrantedTTL() + "s), remaining(" + lease.getTTL() + "s)"
                        + (withKeys ? ", attached keys([" + String.join(" ", keys) + "])" : "");
        Printer out = run.printer();
        out.response(
                lease,
                () -> out.line("lease " + id(id) + " " + state),
                () -> {
                    fields(out, lease.getHeader(), id, lease.getTTL());
                    out.field("GrantedTTL", lease.getGrantedTTL());
                    keys.forEach(key -> out.quoted("Key", key));
                },
                json -> {
                    open(json, lease.getHeader()).member("id", id).member("ttl", lease.getTTL());
                    json.member("granted-ttl", lease.getGrantedTTL()).member("keys");
                    (keys.isEmpty() ? json.raw("null") : json.list(lease.getKeysList(), GoJson::bytes)).close();
                });
        return ExitCode.OK;
    }

    static ExitCode list(Invocation run) throws CommandFailure, InterruptedException {
        run.expect(0, 0, "lease list command accepts no arguments");
        var response = call(run, LeaseLeasesRequest.getDefaultInstance(), LeaseLeasesResponse.class);
        List<Long> ids =
                response.getLeasesList().stream().map(LeaseStatus::getID).toList();
        Printer out = run.printer();
        out.response(
                response,
                () -> {
                    out.line("found " + ids.size() + " leases");
                    ids.forEach(id -> out.line(id(id)));
                },
                () -> {
                    out.header(response.getHeader());
                    ids.forEach(id -> out.field("ID", id));
                },
                json -> open(json, response.getHeader())
                        .member("leases", ids, (item, id) -> item.open()
                                .member("id", id)
                                .close())
                        .close());
        return ExitCode.OK;
    }

    static ExitCode keepAlive(Invocation run) throws CommandFailure, InterruptedException {
        long id = argument(run, "lease keep-alive command needs lease ID as argument");
        var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        var lease = call(run, request, LeaseKeepAliveResponse.class);
        Printer out = run.printer();
        if (run.line().isSet(StandardCommands.ONCE)) {
            if (lease.getTTL() <= 0) {
                throw Invocation.failure(ExitCode.NO_CONNECTION, NOT_FOUND);
            }
            print(out, lease);
            return ExitCode.OK;
        }
        while (lease.getTTL() > 0) {
            print(out, lease);
            Duration ttl = Duration.ofSeconds(lease.getTTL());
            Thread.sleep(ttl.dividedBy(3));
            lease = renew(run, request, ttl);
        }
        if (out.format() == Format.SIMPLE) {
            out.line("lease " + id(id) + " expired or revoked.");
        }
        return ExitCode.OK;
    }

    // A new leader restarts every TTL, so a lease may well outlast an outage.
    private static LeaseKeepAliveResponse renew(Invocation run, LeaseKeepAliveRequest request, Duration ttl)
            throws CommandFailure, InterruptedException {
        long start = System.nanoTime();
        Duration timeout =
                Collections.min(List.of(ttl.dividedBy(3), run.options().commandTimeout()));
        while (true) {
            try {
                return run.client().call(request, LeaseKeepAliveResponse.class, timeout);
            } catch (CallFailure e) {
                if (!e.isTransient()
                        || Duration.ofNanos(System.nanoTime() - start).compareTo(ttl) > 0) {
                    throw Invocation.failure(ExitCode.NO_CONNECTION, e.text());
                }
                Thread.sleep(CommandRetries.PAUSE);
            }
        }
    }

    private static void print(Printer out, LeaseKeepAliveResponse lease) throws CommandFailure {
        out.response(
                lease,
                () -> out.line("lease " + id(lease.getID()) + " keepalived with TTL(" + lease.getTTL() + ")"),
                () -> fields(out, lease.getHeader(), lease.getID(), lease.getTTL()),
                json -> open(json, lease.getHeader())
                        .member("ID", lease.getID())
                        .member("TTL", lease.getTTL())
                        .close());
        out.flush();
    }

    // These commands report every failure as one of the connection.
    private static <A extends Message> A call(Invocation run, Message request, Class<A> type)
            throws CommandFailure, InterruptedException {
        try {
            return run.client().call(request, type);
        } catch (CallFailure e) {
            throw Invocation.failure(ExitCode.NO_CONNECTION, e.text());
        }
    }

    private static long argument(Invocation run, String missing) throws CommandFailure {
        run.expect(1, 1, missing);
        return GoText.number(
                run.words().getFirst(), 16, true, ExitCode.BAD_USAGE, "bad lease ID arg (%s), expecting ID in Hex");
    }

    private static void fields(Printer out, ResponseHeader header, long id, long ttl) {
        out.header(header);
        out.field("ID", id);
        out.field("TTL", ttl);
    }

    private static JsonWriter open(JsonWriter json, ResponseHeader header) {
        return GoJson.PLAIN.members(json.open(), header);
    }

    // Go's %016x.
    private static String id(long id) {
        return String.format("%016x", BigInteger.valueOf(id));
    }
}
