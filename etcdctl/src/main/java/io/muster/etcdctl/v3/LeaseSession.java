package io.muster.etcdctl.v3;

import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import java.time.Duration;

/// A lease that a thread renews until it is closed.
final class LeaseSession extends Tenure implements AutoCloseable {
    private final V3Client client;
    private final long id;

    private LeaseSession(V3Client client, long id, Duration ttl, long since) {
        super("its lease", ttl, ttl.multipliedBy(5).dividedBy(6), since);
        this.client = client;
        this.id = id;
        startRenewing();
    }

    static LeaseSession grant(V3Client client, long seconds) throws CallFailure, InterruptedException {
        var lease = client.call(LeaseGrantRequest.newBuilder().setTTL(seconds).build(), LeaseGrantResponse.class);
        // Waiting times must fit in nanoseconds.
        Duration ttl = Duration.ofSeconds(Math.min(lease.getTTL(), Integer.MAX_VALUE));
        // The grant's time includes connecting, so the first renewal is due at once.
        long since = System.nanoTime() - ttl.dividedBy(4).toNanos();
        return new LeaseSession(client, lease.getID(), ttl, since);
    }

    long id() {
        return id;
    }

    /// Revokes the lease, and so deletes its keys. If that fails, it expires.
    @Override
    public void close() {
        stopRenewing();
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

    @Override
    protected void renew(Duration ttl) throws InterruptedException {
        var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        long sent = System.nanoTime();
        try {
            var lease = client.call(request, LeaseKeepAliveResponse.class, ttl.dividedBy(4));
            if (lease.getTTL() > 0) {
                renewed(sent);
            } else {
                removed().complete("its lease has expired or was revoked");
            }
        } catch (CallFailure e) {
            Thread.sleep(CommandRetries.PAUSE);
        }
    }
}
