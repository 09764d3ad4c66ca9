package io.muster.backup.upload;

import io.muster.backup.format.LogPoint;
import io.muster.common.cluster.Feature;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import io.muster.keyspace.membership.MemberInfo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/// The frames of [PeerProofs]. They arrive on any thread, and the last of each kind from each member waits here.
final class ProofMailbox {
    private static final byte REQUEST = 0;
    private static final byte RESPONSE = 1;
    private static final int POINT_BYTES = 2 * Long.BYTES;

    private final BackupSource source;
    private final Map<Long, Request> requests = new ConcurrentSkipListMap<>();
    private final Map<Long, Response> responses = new ConcurrentSkipListMap<>();
    private final Outbox links;

    /// Asks which entries the receiver's log has had.
    ///
    /// @param firstIndex the first entry of the sender's log
    /// @param before also asks for all [PrunedPoints] before this index
    record Request(long firstIndex, long before, List<LogPoint> wanted) {}

    /// States that every log with the anchor has had these earlier entries.
    record Response(LogPoint anchor, List<LogPoint> points) {}

    ProofMailbox(BackupSource source) {
        this.source = source;
        this.links = source.log().connect(this::receive);
    }

    List<Long> otherMembers() {
        return source.member().members().stream()
                .map(MemberInfo::id)
                .filter(id -> id != source.member().id())
                .toList();
    }

    void askAll(Request request) {
        otherMembers().forEach(id -> send(id, REQUEST, request.firstIndex, request.before, request.wanted));
    }

    void respond(long to, Response response) {
        send(to, RESPONSE, response.anchor.index(), response.anchor.fingerprint(), response.points);
    }

    /// Removes and returns some requests, by sender.
    Map<Long, Request> takeRequests(Predicate<Request> ready) {
        return take(requests, ready);
    }

    Map<Long, Response> takeResponses(Predicate<Response> ready) {
        return take(responses, ready);
    }

    private static <T> Map<Long, T> take(Map<Long, T> waiting, Predicate<T> ready) {
        Map<Long, T> taken = new ConcurrentSkipListMap<>();
        waiting.forEach((from, message) -> {
            if (ready.test(message) && waiting.remove(from, message)) {
                taken.put(from, message);
            }
        });
        return taken;
    }

    private void send(long to, byte kind, long first, long second, List<LogPoint> points) {
        if (Feature.BACKUP_PROOFS.isIn(links.versionOf(to))) {
            ByteBuffer frame = Outbox.newFrame(2 + (1 + points.size()) * POINT_BYTES)
                    .put(FrameKind.BACKUP_PROOFS)
                    .put(kind)
                    .putLong(first)
                    .putLong(second);
            points.forEach(point -> frame.putLong(point.index()).putLong(point.fingerprint()));
            links.send(to, frame.flip());
        }
    }

    private void receive(long from, ByteBuffer frame) {
        byte kind = frame.get();
        long first = frame.getLong();
        long second = frame.getLong();
        List<LogPoint> points = new ArrayList<>();
        while (frame.hasRemaining()) {
            points.add(new LogPoint(frame.getLong(), frame.getLong()));
        }
        switch (kind) {
            case REQUEST -> requests.put(from, new Request(first, second, points));
            case RESPONSE -> responses.put(from, new Response(new LogPoint(first, second), points));
            default -> throw new IllegalArgumentException("a frame with backup proofs has the unknown kind " + kind);
        }
    }
}
