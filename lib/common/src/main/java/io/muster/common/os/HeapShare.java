package io.muster.common.os;

/// The table of all limits that follow the size of the heap.
///
/// Each share is a fraction of the maximum heap, with optional bounds in bytes. The top-level shares of a running
/// member add up to less than the heap. Nothing is reserved: the v2 keyspace may use what they do not.
public enum HeapShare {
    // The top-level shares of a member

    /// The pool that the shares of the next group draw on.
    CLIENTS(29, 64),
    /// The larger free header size of a port's first connections.
    FIRST_HEADERS(1, 32),
    /// The order of large ranges that are not in key order.
    V3_SORTS(1, 16),
    /// The watch responses that wait for their clients. The revisions that wait for the watches take as much again.
    V3_WATCH_RESPONSES(1, 32, 0, 64 << 20),
    /// The cache of recently used v3 keys.
    RECENT_KEYS(1, 32, 0, 64 << 20),
    /// Small writes that wait to be proposed.
    QUEUED_WRITES(1, 16, 0, 32 << 20),
    /// Frames that wait to be sent, to all peers together.
    PEER_FRAMES(3, 32, 0, 256 << 20),
    /// Unapplied batches. They are on the heap twice.
    UNAPPLIED_ENTRIES(1, 16),
    /// Applied entries that stay in memory for followers.
    APPLIED_ENTRIES(1, 16, 4 << 20, Long.MAX_VALUE),

    // Within CLIENTS: what each use may take while the others are small

    /// All that stays as long as clients like: connections, calls, watches and leases.
    LASTING(3, 8),
    /// One request body: no less than etcd 3 accepts.
    REQUEST_BODY(1, 32, 3 << 19, 16 << 20),
    /// All request bodies of one budget. They count against the pool with their copies.
    REQUEST_BODIES(1, 16),
    /// One v3 write under a raised `--max-request-bytes`. It must also fit in a frame between members.
    SINGLE_V3_WRITE(1, 12, 3 << 19, 500 << 20),
    /// The JSON text or the parsed form of such a write. It may exceed [#REQUEST_BODIES], one at a time.
    SINGLE_V3_BODY(1, 8),
    /// What clients have sent ahead while their requests wait for memory.
    WAITING_INPUT(1, 4),
    /// Request headers above the free size.
    LARGE_HEADERS(1, 32),
    /// Unsent responses, events and pages.
    RESPONSES(1, 8),
    /// The loaded parts of responses that are read while they are sent.
    V3_RESPONSE_PARTS(1, 8),
    GRPC_CONNECTIONS(1, 4),
    V3_CALLS(1, 5),
    V3_WATCHES(1, 4),
    LEASE_TIMERS(1, 8),
    LEASE_KEEPALIVES(1, 32),

    // Outside the heap, in direct memory, whose limit is the size of the heap
    /// v3 requests, from their first bytes until they are complete and have room on the heap.
    ARRIVING_REQUESTS(1, 2),

    // At other times

    /// The largest snapshot that is loaded while the old keyspace is still in memory.
    INCOMING_SNAPSHOT(1, 4),
    /// One WAL segment. A starting member reads one at a time into memory.
    WAL_SEGMENT(1, 16, 4 << 20, 64 << 20),
    /// One read of a bbolt file. A value is copied several times while its page is held.
    BBOLT_READ(1, 8, 0, 1 << 30),

    // The discovery service

    /// Connections, if each holds the largest header while it waits.
    DISCOVERY_CONNECTIONS(1, 1),
    /// Open gRPC calls and their watches: more than one call for each connection.
    DISCOVERY_CALLS(1, 5),
    /// Tokens and registrations. The log since the last snapshot takes as much again.
    DISCOVERY_TOKENS(1, 4);

    private final int numerator;
    private final int denominator;
    private final long minBytes;
    private final long maxBytes;

    HeapShare(int numerator, int denominator) {
        this(numerator, denominator, 0, Long.MAX_VALUE);
    }

    HeapShare(int numerator, int denominator, long minBytes, long maxBytes) {
        this.numerator = numerator;
        this.denominator = denominator;
        this.minBytes = minBytes;
        this.maxBytes = maxBytes;
    }

    /// The maximum heap of this process.
    public static long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /// The size of this share in this process.
    public long bytes() {
        return of(heapBytes());
    }

    /// The heap in which this share has the given size, apart from its bounds.
    public long heapFor(long bytes) {
        return Math.ceilDiv(bytes, numerator) * denominator;
    }

    /// The size of this share in a heap of the given size.
    public long of(long heapBytes) {
        return Math.clamp(heapBytes / denominator * numerator, minBytes, maxBytes);
    }
}
