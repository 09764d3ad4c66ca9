package io.muster.bench.chaos;

/// An operation of one client on one key. Times are those of [System#nanoTime] in the test.
///
/// @param invoked the time of the request
/// @param returned the latest time of its effect; [#OPEN] when unknown
record Operation(int client, String key, long invoked, long returned, Effect effect) {
    static final long OPEN = Long.MAX_VALUE;

    boolean isOpen() {
        return returned == OPEN;
    }

    /// The index of its event; 0 when it caused none, or has no answer.
    long index() {
        return effect instanceof Effect.Known known ? known.index() : 0;
    }

    Operation returnedBy(long latest) {
        return new Operation(client, key, invoked, Math.min(returned, latest), effect);
    }

    @Override
    public String toString() {
        String end = isOpen() ? "open" : Long.toString(returned / 1_000);
        return "client " + client + " " + key + " " + invoked / 1_000 + ".." + end + " us " + effect;
    }
}
