package io.muster.mvcc.check;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.RequestOp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Each revision that no acknowledged write claims has its own cause: a call with an unknown outcome, or the end of a
/// lease. Puts are identified by their unique values. Deletions may have several possible causes, so causes are
/// assigned by bipartite matching.
final class CauseCheck {
    private final EventLog log;
    private final RealTime time;
    private final LeaseCheck leases;
    private final Map<ByteString, Cause> putting = new HashMap<>();
    private final List<Cause> deleting = new ArrayList<>();
    private final Map<Long, List<Cause>> candidates = new HashMap<>();
    private final Map<Cause, Long> assigned = new HashMap<>();

    private sealed interface Cause {
        /// @param number tells equal calls apart
        record Unanswered(int number, RequestOp request, long invoked) implements Cause {}

        record LeaseEnd(long id) implements Cause {}
    }

    CauseCheck(List<ClientCall> calls, EventLog log, RealTime time, LeaseCheck leases) {
        this.log = log;
        this.time = time;
        this.leases = leases;
        for (int i = 0; i < calls.size(); i++) {
            ClientCall call = calls.get(i);
            RequestOp request = call.isUnknown() ? call.operation() : null;
            if (request != null) {
                Cause cause = new Cause.Unanswered(i, request, call.invoked());
                call.leaves()
                        .filter(RequestOp::hasRequestPut)
                        .forEach(put -> putting.put(put.getRequestPut().getValue(), cause));
                if (call.leaves().anyMatch(RequestOp::hasRequestDeleteRange)) {
                    deleting.add(cause);
                }
            }
        }
    }

    void check(Set<Long> acknowledged, Consumer<String> violations) {
        for (long revision = log.base() + 1; revision <= log.last(); revision++) {
            if (!acknowledged.contains(revision) && !assign(revision, new HashSet<>())) {
                long lease = leases.emptiedAt(revision);
                String problem = lease != 0
                        ? "a lease ended early: " + lease + ", with "
                        : candidates(revision).isEmpty()
                                ? "no request explains a revision: "
                                : "a request was applied twice: ";
                violations.accept(problem + ClientCall.text(log.eventsAt(revision)));
            }
        }
    }

    private boolean assign(long revision, Set<Cause> tried) {
        for (Cause cause : candidates(revision)) {
            Long other = assigned.get(cause);
            if (tried.add(cause) && (other == null || assign(other, tried))) {
                assigned.put(cause, revision);
                return true;
            }
        }
        return false;
    }

    private List<Cause> candidates(long revision) {
        return candidates.computeIfAbsent(revision, _ -> suspects(revision)
                .filter(cause -> explains(cause, revision))
                .toList());
    }

    private Stream<Cause> suspects(long revision) {
        for (Event event : log.eventsAt(revision)) {
            if (event.getType() == Event.EventType.PUT) {
                return Stream.ofNullable(putting.get(event.getKv().getValue()));
            }
        }
        return Stream.concat(Stream.of(new Cause.LeaseEnd(leases.emptiedAt(revision))), deleting.stream());
    }

    private boolean explains(Cause cause, long revision) {
        return switch (cause) {
            case Cause.LeaseEnd(long id) -> id != 0 && leases.mayEndAt(id, revision);
            case Cause.Unanswered call ->
                time.newestBefore(call.invoked()) < revision
                        && Model.run(call.request(), log, revision - 1).events().equals(log.eventsAt(revision));
        };
    }
}
