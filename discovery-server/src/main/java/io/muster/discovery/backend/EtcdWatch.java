package io.muster.discovery.backend;

import io.muster.client.ClusterUnavailable;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A watch over HTTP, as a series of long polls. A broken poll is repeated from the same index, so no event is
/// missed. Each watch has a virtual thread.
final class EtcdWatch implements Watch.Begun, Runnable {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final EtcdKeyspace etcd;
    private final WatchRequest follow;
    private final Watch.Listener listener;
    private final long startIndex;
    private long since;
    private volatile boolean closed;
    private volatile @Nullable InputStream open;

    private EtcdWatch(EtcdKeyspace etcd, WatchRequest follow, Watch.Listener listener, HttpResponse first) {
        this.etcd = etcd;
        this.follow = follow;
        this.listener = listener;
        this.startIndex = first.index();
        this.since = follow.sinceIndex() == 0 ? startIndex + 1 : follow.sinceIndex();
        this.open = first.stream();
    }

    static Watch begin(EtcdKeyspace etcd, WatchRequest follow, Watch.Listener listener) {
        try {
            HttpResponse first = etcd.openWait(follow);
            if (first.status() >= 300) {
                try (InputStream body = first.stream()) {
                    Outcome refusal = EtcdKeyspace.outcome(body.readAllBytes(), first.index(), first.status());
                    return new Refused(
                            refusal instanceof Failure failure
                                    ? failure
                                    : EtcdKeyspace.unavailable(": its answer has an unknown body"));
                }
            }
            EtcdWatch watch = new EtcdWatch(etcd, follow, listener, first);
            Thread.ofVirtual().name("etcd watch").start(watch);
            return watch;
        } catch (ClusterUnavailable e) {
            return new Refused(EtcdKeyspace.unavailable(": " + e.lastError()));
        } catch (IOException e) {
            return new Refused(EtcdKeyspace.unavailable(": " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Refused(EtcdKeyspace.unavailable(": interrupted"));
        }
    }

    @Override
    public long startIndex() {
        return startIndex;
    }

    @Override
    public void close() {
        closed = true;
        closeOpen();
    }

    @Override
    public void run() {
        String end;
        try {
            end = follow();
        } catch (InterruptedException e) {
            end = "interrupted";
        }
        closeOpen();
        if (!closed) {
            listener.onClosed(end);
        }
    }

    private String follow() throws InterruptedException {
        while (!closed) {
            byte[] body = read();
            if (body.length > 0) {
                switch (EtcdKeyspace.outcome(body, 0, 200)) {
                    case Event event -> {
                        long index = event.node().modifiedIndex();
                        since = index + 1;
                        if (!closed) {
                            listener.onEvent(new Event(event.action(), event.node(), event.prevNode(), index));
                        }
                        if (!follow.stream()) {
                            return "answered";
                        }
                    }
                    case Failure failure -> {
                        return failure.code().message() + ": " + failure.cause();
                    }
                }
            }
            reopen();
        }
        return "closed";
    }

    private void reopen() throws InterruptedException {
        while (!closed) {
            try {
                open = etcd.openWait(new WatchRequest(follow.key(), follow.recursive(), false, since)).stream();
                return;
            } catch (ClusterUnavailable e) {
                Thread.sleep(PAUSE);
            }
        }
    }

    /// The body of the answer; empty when the poll broke off.
    private byte[] read() {
        InputStream body = open;
        try {
            return body == null ? new byte[0] : body.readAllBytes();
        } catch (IOException e) {
            return new byte[0];
        } finally {
            closeOpen();
        }
    }

    private void closeOpen() {
        InputStream body = open;
        open = null;
        try {
            if (body != null) {
                body.close();
            }
        } catch (IOException e) {
            // The connection is abandoned anyway.
        }
    }
}
