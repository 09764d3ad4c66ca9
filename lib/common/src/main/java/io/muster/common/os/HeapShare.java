package io.muster.common.os;

/// The table of all limits that follow the size of the heap.
///
/// Each share is a fraction of the maximum heap, with optional bounds in bytes. Nothing is reserved: the shares limit
/// separate uses, and together they exceed the heap.
public enum HeapShare {
    // Ports

    /// One request body: no less than etcd 3 accepts.
    REQUEST_BODY(32, 3 << 19, 16 << 20),
    /// All request bodies of one budget. Each body is in memory up to five times while it is parsed.
    REQUEST_BODIES(16),
    /// Request headers above the free size.
    LARGE_HEADERS(32),
    /// The larger free header size of a port's first connections.
    FIRST_HEADERS(32),
    /// Unsent responses, events and pages.
    RESPONSES(8),

    // The v3 API

    GRPC_CONNECTIONS(4),
    V3_CALLS(5),
    /// What clients have sent ahead while their requests wait for memory.
    WAITING_INPUT(4),
    /// The loaded parts of responses that are read while they are sent.
    V3_RESPONSE_PARTS(8),
    /// The order of large ranges that are not in key order.
    V3_SORTS(16),
    V3_WATCHES(4),
    /// The watch responses that wait for their clients.
    V3_WATCH_RESPONSES(32, 0, 64 << 20),
    LEASE_TIMERS(8),
    LEASE_KEEPALIVES(32),
    /// The cache of recently used v3 keys.
    RECENT_KEYS(32, 0, 64 << 20),

    // Raft and storage

    /// Writes that wait to be proposed.
    QUEUED_WRITES(16, 0, 32 << 20),
    /// Frames that wait to be sent to one peer.
    PEER_FRAMES(16, 0, 64 << 20),
    /// Unapplied batches. They are on the heap twice, and once more for each member that they are sent to.
    UNAPPLIED_ENTRIES(16),
    /// Applied entries that stay in memory for followers.
    APPLIED_ENTRIES(8, 8 << 20, Long.MAX_VALUE),
    /// The largest snapshot that is loaded while the old keyspace is still in memory.
    INCOMING_SNAPSHOT(4),
    /// One WAL segment. A starting member reads one at a time into memory.
    WAL_SEGMENT(16, 4 << 20, 64 << 20),
    /// One read of a bbolt file. A value is copied several times while its page is held.
    BBOLT_READ(8, 0, 1 << 30),

    // The discovery service

    /// Connections, if each holds the largest header while it waits.
    DISCOVERY_CONNECTIONS(1),
    /// Open gRPC calls and their watches: more than one call for each connection.
    DISCOVERY_CALLS(5),
    /// Tokens and registrations. The log since the last snapshot takes as much again.
    DISCOVERY_TOKENS(4);

    private final int divisor;
    private final long minBytes;
    private final long maxBytes;

    HeapShare(int divisor) {
        this(divisor, 0, Long.MAX_VALUE);
    }

    HeapShare(int divisor, long minBytes, long maxBytes) {
        this.divisor = divisor;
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

    /// The size of this share in a heap of the given size.
    public long of(long heapBytes) {
        return Math.clamp(heapBytes / divisor, minBytes, maxBytes);
    }
}
