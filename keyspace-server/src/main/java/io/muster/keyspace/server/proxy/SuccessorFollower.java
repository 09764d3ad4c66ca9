package io.muster.keyspace.server.proxy;

import io.muster.keyspace.server.succession.HeartbeatReading;
import io.muster.keyspace.server.succession.HeartbeatRegister;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a proxy off the members of a superseded cluster, which may still respond because they cannot read the
/// heartbeat themselves.
public final class SuccessorFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SuccessorFollower.class);

    private final PollThread thread;

    public SuccessorFollower(HeartbeatRegister register, Duration pause, ClusterEndpoints endpoints) {
        this.thread = new PollThread("proxy-heartbeat", () -> {
            try {
                while (true) {
                    if (register.read().get() instanceof HeartbeatReading.Present present) {
                        endpoints.avoid(present.heartbeat().superseded());
                    }
                    Thread.sleep(pause);
                }
            } catch (InterruptedException e) {
                LOG.debug("stopped reading the heartbeat");
            } catch (ExecutionException e) {
                throw new IllegalStateException("a reading never fails", e);
            }
        });
    }

    @Override
    public void close() {
        thread.close();
    }
}
