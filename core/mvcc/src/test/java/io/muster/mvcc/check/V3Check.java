package io.muster.mvcc.check;

import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// All checks of one history of a cluster.
///
/// @param calls those of all clients; no two puts have the same value
/// @param log the events of all keys. Later revisions are checked only for their order in real time.
public record V3Check(List<ClientCall> calls, List<WatchLog> streams, EventLog log, LeaseClock clock) {
    /// The violations. Each begins with its kind and a colon.
    public List<String> violations() {
        List<String> violations = new ArrayList<>();
        RealTime time = new RealTime(calls, streams);
        Compactions compactions = new Compactions(calls);
        LeaseCheck leases = new LeaseCheck(calls, log, time, clock);
        TransactionCheck transactions = new TransactionCheck(log, time, compactions, leases, violations::add);
        calls.forEach(transactions::check);
        new CauseCheck(calls, log, time, leases).check(transactions.written(), violations::add);
        leases.check(calls, violations::add);
        streams.forEach(stream -> new WatchStreamCheck(stream, log, compactions).check(violations::add));
        compareHashes(violations::add);
        return violations;
    }

    /// The number of calls with a response.
    public long acknowledged() {
        return calls.stream().filter(call -> call.response() != null).count();
    }

    /// The newest revision that a client had seen before a time.
    public long newestSeenBefore(long time) {
        return new RealTime(calls, streams).newestBefore(time);
    }

    /// What was checked, in words.
    public String counts() {
        List<WatchResponse> responses = streams.stream()
                .flatMap(stream -> stream.responses().stream())
                .map(WatchLog.Received::response)
                .toList();
        return "%d calls, %d of them without a response; %d revisions; %d watch events, %d progress reports and %d"
                        .formatted(
                                calls.size(),
                                calls.stream().filter(ClientCall::isUnknown).count(),
                                log.last() - log.base(),
                                responses.stream()
                                        .mapToLong(WatchResponse::getEventsCount)
                                        .sum(),
                                responses.stream().filter(Watcher::isProgress).count(),
                                responses.stream()
                                        .filter(WatchResponse::getCanceled)
                                        .count())
                + " cancellations on " + streams.size() + " streams";
    }

    private void compareHashes(Consumer<String> violations) {
        Map<List<Long>, ClientCall> first = new HashMap<>();
        for (ClientCall call : calls) {
            if (call.request() instanceof HashKVRequest request && call.response() instanceof HashKVResponse hash) {
                long revision = request.getRevision() == 0 ? call.revision() : request.getRevision();
                ClientCall other = first.computeIfAbsent(List.of(revision, hash.getCompactRevision()), _ -> call);
                if (other.response() instanceof HashKVResponse known && known.getHash() != hash.getHash()) {
                    violations.accept("two hashes differ: " + other + " and " + call);
                }
            }
        }
    }
}
