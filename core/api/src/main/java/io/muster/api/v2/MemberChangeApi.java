package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.Dialect;
import io.muster.api.PeerUrlCheck;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.keyspace.AccessOutcome;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.V3Outcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.wire.MembersJson;
import io.muster.member.MemberView;
import io.muster.member.cluster.MemberIds;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The API that adds, moves and removes members. The form of a request is checked here, in etcd's order. The
/// keyspace decides whether the change is possible when the request is committed. Source: `members_api.md` of
/// etcd 2.3; the order follows its recorded responses.
final class MemberChangeApi {
    private final MemberView member;
    private final Supplier<Dialect> dialect;
    private final InstantSource clock;

    /// @param clock contributes to a new member's id
    MemberChangeApi(MemberView member, Supplier<Dialect> dialect, InstantSource clock) {
        this.dialect = dialect;
        this.member = member;
        this.clock = clock;
    }

    void add(Context context) {
        answer(context, () -> {
            List<String> urls = peerUrls(context);
            String token = Long.toString(clock.instant().getEpochSecond());
            MemberInfo added = new MemberInfo(MemberIds.member(urls, token), "", urls, List.of());
            change(context, new MemberChange.Add(added), added.id(), () -> context.status(201)
                    .contentType(Routes.JSON)
                    .result(MembersJson.write(added)));
        });
    }

    /// @param id as written in the path
    void move(Context context, String id) {
        answer(context, () -> {
            long parsed = parse(id);
            change(context, new MemberChange.Move(parsed, peerUrls(context)), parsed, () -> noContent(context));
        });
    }

    /// @param id as written in the path
    void remove(Context context, String id) {
        answer(context, () -> {
            long parsed = parse(id);
            change(context, new MemberChange.Remove(parsed), parsed, () -> noContent(context));
        });
    }

    private void change(Context context, MemberChange change, long id, Runnable done) {
        Routes.respondWhen(
                context,
                new AdminChange(member, Exchange.of(context)).propose(() -> member.change(change)),
                outcome -> answer(context, change, id, outcome, done));
    }

    private void answer(Context context, MemberChange change, long id, CommandOutcome outcome, Runnable done) {
        switch (outcome) {
            case MembershipOutcome decided when decided.verdict() == MemberVerdict.DONE -> done.run();
            case MembershipOutcome decided -> refuse(context, change, id, decided.verdict());
            case Failure failure -> AdminChange.refuse(context, failure);
            case Event _, AccessOutcome _, V3Outcome _ ->
                throw new IllegalStateException("no answer about members: " + outcome);
        }
    }

    private void refuse(Context context, MemberChange change, long id, MemberVerdict verdict) {
        switch (verdict) {
            case PEER_URL_TAKEN -> Routes.message(context, 409, dialect.get().peerUrlTaken());
            case ID_TAKEN -> Routes.message(context, 409, dialect.get().memberIdTaken());
            case UNKNOWN -> Routes.message(context, 404, "No such member: " + Long.toHexString(id));
            case REMOVED -> {
                if (change instanceof MemberChange.Remove) {
                    Routes.message(context, 410, "Member permanently removed: " + Long.toHexString(id));
                } else {
                    broken(context);
                }
            }
            case TOO_MANY_LEARNERS -> Routes.message(context, 409, "Too many learners; promote or remove one first");
            case LAST_VOTER ->
                Routes.message(
                        context,
                        409,
                        "Member " + Long.toHexString(id) + " is the last voter; add and start another member first");
            // The status is etcd's.
            case UNHEALTHY ->
                Routes.message(
                        context,
                        500,
                        "etcdserver: unhealthy cluster; the running voters would be no quorum after this change, so start or remove the unreachable members first");
            // etcd writes the reason only to its log.
            case TOO_FEW_STARTED, NOT_A_LEARNER, LEARNER_NOT_READY, DONE -> broken(context);
        }
    }

    private static void broken(Context context) {
        Routes.message(context, 500, "Internal Server Error");
    }

    private static void noContent(Context context) {
        context.status(204).res().setContentType(null);
    }

    private static long parse(String id) throws Refusal {
        if (id.startsWith("+")) {
            throw noSuchMember(id);
        }
        try {
            return Long.parseUnsignedLong(id, 16);
        } catch (NumberFormatException e) {
            throw noSuchMember(id);
        }
    }

    private List<String> peerUrls(Context context) throws Refusal {
        String header = context.header("Content-Type");
        String type = dialect.get().contentType(header == null ? "" : header);
        if (!Routes.JSON.equals(type)) {
            throw new Refusal(415, "Bad Content-Type " + type + ", accept " + Routes.JSON);
        }
        try {
            List<String> urls = PeerUrlCheck.check(PeerUrlsBody.read(context.bodyAsBytes()), dialect.get());
            Optional<String> objection = member.objectionTo(urls);
            if (objection.isPresent()) {
                throw new Refusal(400, objection.get());
            }
            return urls;
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, String.valueOf(e.getMessage()));
        }
    }

    private static Refusal noSuchMember(String id) {
        return new Refusal(404, "No such member: " + id);
    }

    private static void answer(Context context, Request request) {
        try {
            request.serve();
        } catch (Refusal refusal) {
            Routes.message(context, refusal.status, String.valueOf(refusal.getMessage()));
        }
    }

    private interface Request {
        void serve() throws Refusal;
    }

    /// The first fault found. It carries a response and no stack trace.
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;
        private final int status;

        Refusal(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }
    }
}
