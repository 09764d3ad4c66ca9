package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/// The planted bugs of the v3 API.
final class PlantedV3Bugs {
    private static final String WATCH = "api.v3.watch.";
    private static final String MVCC = "io.muster.mvcc.";
    private static final ClassDesc DEQUE = ClassDesc.of("java.util.Deque");

    private PlantedV3Bugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "v3-local-reads",
                        "Linearizable ranges do not ask the leader.",
                        Mutation.before("api.v3.call.V3Context", "readShared", code -> code.iconst_0()
                                .istore(2))),
                bug(
                        "v3-early-reads",
                        "Linearizable ranges do not wait until the store has applied the committed entries.",
                        Mutation.fieldIsZero("member.apply.V3Applier", "await", "lastQueued")),
                bug(
                        "v3-blind-compare",
                        "Every comparison of a transaction holds.",
                        Mutation.returns(MVCC + "kv.Transaction", "holds", 1)),
                bug(
                        "v3-reapplied-entries",
                        "After a restart, the store applies entries that it already has.",
                        Mutation.returns("member.v3.V3Data", "has", 0),
                        Mutation.callIsZero("member.v3.V3Data", "apply", "previous")),
                bug(
                        "v3-no-flush",
                        "The log is truncated before the store is flushed.",
                        Mutation.callBecomes("member.v3.V3Snapshot", "writeTo", "flush", code -> code.pop())),
                bug(
                        "v3-ignored-renewal",
                        "A keepalive is acknowledged, but the lease is not renewed.",
                        Mutation.callBecomes(MVCC + "lease.Leases", "keepAlive", "store", code -> code.pop()
                                .pop()
                                .pop())),
                bug(
                        "v3-orphaned-keys",
                        "Keys are not attached to their lease.",
                        Mutation.returns(MVCC + "lease.Leases", "attach", 0)),
                bug(
                        "v3-early-progress",
                        "Progress is reported while a watch has events to catch up on.",
                        Mutation.returns(WATCH + "WatchBacklog", "isEmpty", 1),
                        Mutation.fieldIsZero(WATCH + "V3Watch", "isAt", "lagging")),
                bug(
                        "v3-skipped-revision",
                        "A watch that catches up begins one revision late.",
                        Mutation.before(
                                WATCH + "WatchBacklog",
                                "add",
                                code -> code.lload(2).lconst_1().ladd().lstore(2))),
                bug(
                        "v3-snapshot-gap",
                        "Watches miss the revisions that their member receives in a snapshot.",
                        Mutation.callBecomes(WATCH + "LiveEvents", "skipTo", "add", code -> code.pop2()
                                .pop()
                                .pop())),
                bug(
                        "v3-reordered-events",
                        "Responses that wait for a slow client leave in reverse order.",
                        Mutation.callBecomes(WATCH + "WatchOutbox", "add", "add", code -> code.swap()
                                .checkcast(DEQUE)
                                .swap()
                                .invokeinterface(
                                        DEQUE, "offerFirst", MethodTypeDesc.ofDescriptor("(Ljava/lang/Object;)Z")))),
                bug(
                        "v3-eager-watch",
                        "A watch from a future revision gets older events.",
                        Mutation.callBecomes(WATCH + "V3Watch", "select", "revision", code -> code.pop()
                                .loadConstant(Long.MAX_VALUE))));
    }
}
