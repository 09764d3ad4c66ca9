package io.muster.http.server;

import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.common.os.HeapShare;

/// The memory of one connection's request heads. The parser keeps its buffers between requests, so the largest head
/// counts until the connection closes. A head of ordinary size costs one comparison.
final class HeadMemory implements AutoCloseable {

    // Small heads are limited by the number of connections.
    private static final int SMALL_BYTES = 2 << 10;

    // The first connections may have larger ones, so that they work while others exhaust the budget.
    private static final int FIRST_BYTES = 16 << 10;
    private static final long FIRST_CONNECTIONS = HeapShare.FIRST_HEADERS.bytes() / FIRST_BYTES;

    // For the objects of a header or a query parameter. The budget allows for five times this.
    private static final int FIELD_BYTES = 32;

    private final Reservation taken;
    private volatile long covered;
    private int fields;

    /// @param connections the number of the port's other connections
    HeadMemory(Budget budget, long connections) {
        this.covered = connections < FIRST_CONNECTIONS ? FIRST_BYTES : SMALL_BYTES;
        this.taken = budget.reserve();
    }

    /// Starts a head with the target of its request line.
    void begin(String target) {
        fields = target.length() > SMALL_BYTES
                ? (int) target.chars().filter(c -> c == '&').count()
                : 0;
    }

    void addField() {
        fields++;
    }

    /// Whether there is room for the current head, of which this many bytes have arrived.
    boolean covers(int bytes) {
        long needed = bytes + (long) fields * FIELD_BYTES;
        return needed <= covered || grow(needed);
    }

    private synchronized boolean grow(long needed) {
        if (needed > covered && !taken.grow(needed - covered)) {
            return false;
        }
        covered = Math.max(covered, needed);
        return true;
    }

    @Override
    public void close() {
        taken.close();
    }
}
