package io.muster.discovery.registry;

import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.util.concurrent.atomic.AtomicLong;

/// The number of tokens and the memory they take up, with their limits. Changes by this server are counted at
/// once. Changes by other servers, and removals, appear at the next full count. May be used from any thread.
final class RegistryUsage {
    private final Capacity limits;
    private final AtomicLong tokens = new AtomicLong();
    private final AtomicLong usedBytes = new AtomicLong();

    RegistryUsage(Capacity limits) {
        this.limits = limits;
    }

    /// Counts a new token.
    ///
    /// @param bytes the estimate of its memory
    /// @throws RegistryFull when that would exceed a limit
    void addToken(long bytes) throws RegistryFull {
        if (tokens.incrementAndGet() > limits.tokens() && limits.tokens() > 0) {
            tokens.decrementAndGet();
            throw RegistryFull.ofTokens(limits.tokens());
        }
        if (!addBytes(bytes)) {
            tokens.decrementAndGet();
            throw full();
        }
    }

    /// Takes back a counted token that was not created after all.
    void removeToken(long bytes) {
        tokens.decrementAndGet();
        usedBytes.addAndGet(-bytes);
    }

    /// Counts a change of a token's memory. A change that needs no more memory always succeeds.
    ///
    /// @return false when it would exceed the limit
    boolean addBytes(long more) {
        if (usedBytes.addAndGet(more) > limits.dataBytes() && limits.dataBytes() > 0 && more > 0) {
            usedBytes.addAndGet(-more);
            return false;
        }
        return true;
    }

    /// The exception for a client that finds no memory left.
    RegistryFull full() {
        return RegistryFull.ofBytes(limits.dataBytes());
    }

    long tokens() {
        return tokens.get();
    }

    long bytes() {
        return usedBytes.get();
    }

    /// Counts all tokens, one directory at a time.
    void count(BlockingKeyspace keyspace) throws RegistryUnavailable {
        long tokensBefore = tokens.get();
        long bytesBefore = usedBytes.get();
        long found = 0;
        long foundBytes = 0;
        Shards shards = new Shards(keyspace);
        for (Key shard : Token.recordShards()) {
            for (Node record : shards.records(shard)) {
                TokenRecord stored = TokenRecordStore.stored(record).tokenRecord();
                found += stored.deleted() ? 0 : 1;
                foundBytes += stored.bytes();
            }
        }
        for (Key shard : Token.reportShards()) {
            foundBytes += shards.reports(shard).stream()
                    .mapToLong(report -> MemoryEstimate.ofReport(String.valueOf(report.value())))
                    .sum();
        }
        // Changes that arrive during the count may count twice until the next one. None is lost.
        tokens.addAndGet(found - tokensBefore);
        usedBytes.addAndGet(foundBytes - bytesBefore);
    }
}
