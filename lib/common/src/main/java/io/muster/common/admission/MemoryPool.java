package io.muster.common.admission;

import io.muster.common.os.HeapShare;

/// The memory of all clients of one member. Each use keeps a [Budget] of its own, and also draws on this pool, so it
/// can reach its limit while the others are small. The longer a use lasts, the more of the pool it must leave free.
public final class MemoryPool {
    private final Budget all;
    private final Budget lasting;
    private final long forShortCalls;
    private final long forResponses;
    private final long forV2Writes;

    /// How a budget counts against another one.
    ///
    /// @param unitBytes the memory of one unit
    /// @param spare the bytes that it leaves to others
    public record Draw(Budget from, long unitBytes, long spare) {}

    public MemoryPool(long heapBytes) {
        long most = HeapShare.CLIENTS.of(heapBytes);
        long mostLasting = HeapShare.LASTING.of(heapBytes);
        this.all = new Budget("its limit of " + most + " bytes for all clients", most);
        this.lasting = new Budget(
                "its limit of " + mostLasting + " bytes for connections, calls, watches and leases",
                mostLasting,
                new Draw(all, 1, 0));
        this.forShortCalls = HeapShare.V3_CALLS.of(heapBytes) / 16;
        this.forResponses = HeapShare.RESPONSES.of(heapBytes) / 4;
        this.forV2Writes = HeapShare.REQUEST_BODIES.of(heapBytes) / 2;
    }

    /// A new pool for the heap of this process.
    public static MemoryPool ofProcess() {
        return new MemoryPool(HeapShare.heapBytes());
    }

    /// For a port that is not a member's, where only the single limits apply.
    public static MemoryPool unlimited() {
        return new MemoryPool(Long.MAX_VALUE / 2);
    }

    /// The whole pool.
    public Budget all() {
        return all;
    }

    /// For what stays as long as a client likes, such as connections, watches and leases.
    public Draw lasting(long unitBytes) {
        return new Draw(lasting, unitBytes, forShortCalls);
    }

    /// For the bytes of open calls. A call that may last must ask its budget to leave room for short ones.
    public Draw calls() {
        return new Draw(lasting, 1, 0);
    }

    /// For work that waits for memory, such as v3 requests and the parts of large responses.
    public Draw work(long unitBytes) {
        return new Draw(all, unitBytes, forShortCalls + forResponses + forV2Writes);
    }

    /// For work that cannot wait, such as permitted v2 writes. Work that waits would take each byte that becomes free.
    public Draw urgentWork(long unitBytes) {
        return new Draw(all, unitBytes, forShortCalls + forResponses);
    }

    /// For the bytes of unsent responses.
    public Draw responses() {
        return new Draw(all, 1, forShortCalls);
    }
}
