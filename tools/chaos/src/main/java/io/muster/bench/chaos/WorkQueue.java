package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.chaos.MemberClient.Reply;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// A typical queue of applications. Values are added by POST, which names them in order. A consumer takes the
/// first one with a delete that compares its index, so that each is taken once.
///
/// @param number the client's number, which makes its values unique
record WorkQueue(int number, MemberClient member, Random random, Pace pace, Evidence evidence) implements Workload {
    static final String FOLDER = Load.FOLDER + "/queue";

    private static final int PAUSE_MILLIS = 80;
    // Each take lists the whole queue, so an unbounded one would dominate the load.
    private static final int LONG_QUEUE = 30;

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        int length = 0;
        for (long n = 0; !ending.getAsBoolean(); n++) {
            if (random.nextInt(100) < (length < LONG_QUEUE ? 55 : 10)) {
                post("q" + number + "-" + n);
            } else if (member.get(FOLDER, "?sorted=true&quorum=true") instanceof Reply.Answer list && list.isDone()) {
                JsonNode nodes = list.node().path("nodes");
                length = nodes.size();
                take(nodes.path(0));
            }
            pace.pause(random.nextInt(PAUSE_MILLIS));
        }
    }

    private void post(String value) throws InterruptedException {
        String fault = evidence.counts().active();
        long invoked = System.nanoTime();
        Reply reply = member.post(FOLDER, "value=" + value);
        if (reply instanceof Reply.Answer answer && answer.isDone()) {
            evidence.counts().acknowledge(fault);
            String key = answer.node().path("key").asText();
            long index = answer.modifiedIndex();
            if (Long.parseLong(key.substring(key.lastIndexOf('/') + 1)) != index) {
                evidence.violations().add("created in order at index " + index + ", but under another name: " + key);
            }
            add(key, invoked, new Effect.Known(null, value, index));
        }
    }

    private void take(JsonNode first) throws InterruptedException {
        if (first.isMissingNode()) {
            return;
        }
        String fault = evidence.counts().active();
        String key = first.path("key").asText();
        String value = first.path("value").asText();
        long invoked = System.nanoTime();
        switch (member.delete(key, "?prevIndex=" + first.path("modifiedIndex"))) {
            case Reply.Answer answer
            when answer.isDone() -> {
                evidence.counts().acknowledge(fault);
                add(key, invoked, new Effect.Known(value, null, answer.modifiedIndex()));
            }
            case Reply.Lost _ ->
                evidence.history().add(new Operation(number, key, invoked, Operation.OPEN, new Effect.MaybeDelete()));
            case Reply.Answer _, Reply.Unsent _ -> {}
        }
    }

    private void add(String key, long invoked, Effect effect) {
        evidence.history().add(new Operation(number, key, invoked, System.nanoTime(), effect));
    }
}
