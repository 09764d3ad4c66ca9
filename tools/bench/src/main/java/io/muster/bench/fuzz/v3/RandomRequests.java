package io.muster.bench.fuzz.v3;

import static io.muster.bench.fuzz.v3.UserRequest.ANONYMOUS;
import static io.muster.bench.fuzz.v3.UserRequest.ROOT;
import static io.muster.bench.fuzz.v3.UserRequest.STRANGER;

import com.google.protobuf.Message;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmRequest.AlarmAction;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseLeasesRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.MemberListRequest;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.WatchRequest;
import java.util.Random;

/// The mix of random requests, and of the users that send them.
final class RandomRequests {
    // No lease expires during a run.
    private static final int TTL = 1_000_000;

    private final Random random;
    private final KeyRequests keys;
    private final Oracle oracle;
    private final Accounts accounts = new Accounts();
    private final AuthRequests auth;
    // At most one at a time: when etcd 3.4 disarms one of two, it stops enforcing both.
    private AlarmType alarm = AlarmType.NONE;

    RandomRequests(Random random, KeyRequests keys, Oracle oracle) {
        this.random = random;
        this.keys = keys;
        this.oracle = oracle;
        this.auth = new AuthRequests(random, keys, accounts, oracle);
    }

    UserRequest next() {
        if (accounts.enabled() && !accounts.isLoggedIn(ROOT)) {
            return new UserRequest(ANONYMOUS, auth.login(ROOT));
        }
        if (keys.chance(10)) {
            Message request = auth.next();
            return request instanceof AuthenticateRequest ? new UserRequest(ANONYMOUS, request) : from(85, request);
        }
        return from(40, other());
    }

    /// The request from a client that may do everything.
    UserRequest asRoot(Message request) {
        return new UserRequest(accounts.enabled() ? ROOT : ANONYMOUS, request);
    }

    /// Takes note of etcd's reply.
    void saw(Message request, boolean served) {
        if (!served) {
            accounts.rejected(request);
            return;
        }
        accounts.served(request);
        if (request instanceof CompactionRequest compaction) {
            keys.sawCompaction(compaction.getRevision());
        } else if (request instanceof AlarmRequest change && change.getAlarm() != AlarmType.NONE) {
            if (change.getAction() == AlarmAction.ACTIVATE) {
                alarm = change.getAlarm();
            } else if (change.getAction() == AlarmAction.DEACTIVATE && change.getAlarm() == alarm) {
                alarm = AlarmType.NONE;
            }
        }
    }

    boolean isAuthEnabled() {
        return accounts.enabled();
    }

    private UserRequest from(int rootPercent, Message request) {
        // Muster permits an empty range if its start is permitted. In etcd, that also depends on its end.
        if (!accounts.enabled()
                || !oracle.checksPermissions(request)
                || KeyRequests.hasEmptyRange(request)
                || keys.chance(rootPercent)) {
            return asRoot(request);
        }
        if (keys.chance(12)) {
            return new UserRequest(keys.chance(80) ? ANONYMOUS : STRANGER, request);
        }
        String user = accounts.names().get(random.nextInt(accounts.names().size()));
        if (accounts.isLoggedIn(user)) {
            return new UserRequest(user, request);
        }
        return accounts.password(user).isPresent() ? new UserRequest(ANONYMOUS, auth.login(user)) : asRoot(request);
    }

    private Message other() {
        int draw = random.nextInt(1000);
        if (draw < 8 || (alarm != AlarmType.NONE && draw > 750)) {
            return alarm();
        }
        if (draw < 16) {
            return keys.compaction();
        }
        if (draw < 30) {
            return hash();
        }
        if (draw < 40) {
            return keys.chance(50) ? StatusRequest.getDefaultInstance() : MemberListRequest.getDefaultInstance();
        }
        if (draw < 70) {
            return WatchRequest.newBuilder().setCreateRequest(keys.watch()).build();
        }
        if (draw < 160) {
            return lease();
        }
        if (draw < 210) {
            return keys.delete();
        }
        if (draw < 450) {
            return keys.put();
        }
        // etcd ignores NOSPACE in nested transactions (its issue 22140), after which the stores would differ.
        return draw < 720 ? keys.range() : keys.txn(alarm == AlarmType.NOSPACE ? 0 : 3);
    }

    private Message alarm() {
        var request = AlarmRequest.newBuilder().setMemberID(1);
        if (alarm != AlarmType.NONE && keys.chance(50)) {
            return request.setAction(AlarmAction.DEACTIVATE).setAlarm(alarm).build();
        }
        request.setActionValue(random.nextInt(3)).setAlarmValue(random.nextInt(3));
        boolean mayActivate =
                request.getAlarm() == AlarmType.NONE ? oracle.ignoresUntypedAlarms() : alarm == AlarmType.NONE;
        if (request.getAction() == AlarmAction.ACTIVATE && !mayActivate) {
            request.setAction(AlarmAction.GET);
        }
        return request.build();
    }

    private Message hash() {
        long revision =
                switch (random.nextInt(3)) {
                    case 0 -> 0;
                    case 1 -> keys.compacted() + random.nextInt(-1, 2);
                    default -> keys.revision();
                };
        return HashKVRequest.newBuilder().setRevision(Math.max(0, revision)).build();
    }

    private Message lease() {
        long id = keys.lease();
        return switch (random.nextInt(8)) {
            case 0, 1, 2 ->
                LeaseGrantRequest.newBuilder()
                        .setID(id)
                        .setTTL(keys.chance(3) ? Long.MAX_VALUE : TTL + id)
                        .build();
            case 3 -> LeaseRevokeRequest.newBuilder().setID(id).build();
            case 4 -> LeaseKeepAliveRequest.newBuilder().setID(id).build();
            case 5 -> LeaseLeasesRequest.getDefaultInstance();
            default ->
                LeaseTimeToLiveRequest.newBuilder()
                        .setID(id)
                        .setKeys(keys.chance(70))
                        .build();
        };
    }
}
