package io.muster.etcdctl.v3;

import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A lease that a thread renews until it is closed. Its age counts from before each request, so this process learns
/// of its end before the members do.
final class LeaseSession implements Tenure, AutoCloseable {
    private final V3Client client;
    private final long id;
    private final Duration ttl;
    private final CompletableFuture<String> removed = new CompletableFuture<>();
    private final Thread renewal;
    private volatile long renewedAt;

    LeaseSession(V3Client client, long seconds) throws CallFailure, InterruptedException {
        var lease = client.call(LeaseGrantRequest.newBuilder().setTTL(seconds).build(), LeaseGrantResponse.class);
        this.client = client;
        this.id = lease.getID();
        // Waiting times must fit in nanoseconds.
        this.ttl = Duration.ofSeconds(Math.min(lease.getTTL(), Integer.MAX_VALUE));
        // The grant's time includes connecting, so the first renewal is due at once.
        this.renewedAt = System.nanoTime() - ttl.dividedBy(4).toNanos();
        this.renewal = Thread.ofPlatform().daemon().name("renewal").start(this::renew);
    }

    long id() {
        return id;
    }

    @Override
    public CompletableFuture<String> removed() {
        return removed;
    }

    @Override
    public String loss() {
        return removed.getNow(
                untilDoubt().isPositive() ? "" : "no member has renewed its lease for " + age().toSeconds() + " s");
    }

    @Override
    public Duration untilDoubt() {
        return ttl.multipliedBy(5).dividedBy(6).minus(age());
    }

    @Override
    public Duration untilEnd() {
        return ttl.minus(age());
    }

    /// Revokes the lease, and so deletes its keys. If that fails, it expires.
    @Override
    public void close() {
        renewal.interrupt();
        try {
            if (loss().isEmpty()) {
                client.call(LeaseRevokeRequest.newBuilder().setID(id).build(), LeaseRevokeResponse.class);
            }
        } catch (CallFailure e) {
            // it expires
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration age() {
        return Duration.ofNanos(System.nanoTime() - renewedAt);
    }

    private void renew() {
        var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        try {
            while (true) {
                Thread.sleep(ttl.dividedBy(4).minus(age()));
                long sent = System.nanoTime();
                try {
                    if (client.call(request, LeaseKeepAliveResponse.class, ttl.dividedBy(4))
                                    .getTTL()
                            <= 0) {
                        removed.complete("its lease has expired or was revoked");
                        return;
                    }
                    renewedAt = sent;
                } catch (CallFailure e) {
                    Thread.sleep(V3Members.PAUSE);
                }
            }
        } catch (InterruptedException e) {
            // closed
        }
    }
}
