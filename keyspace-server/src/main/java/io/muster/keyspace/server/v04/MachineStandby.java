package io.muster.keyspace.server.v04;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.PlaceSource;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.proxy.ClusterFile;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The wait of a standby of etcd 0.4 for room among the active machines.
public final class MachineStandby implements PlaceSource {
    private static final Logger LOG = LoggerFactory.getLogger(MachineStandby.class);

    private final MemberInfo self;
    private final ClusterFile file;
    private StartRole.Standby standby;

    public MachineStandby(MemberInfo self, ClusterFile file, StartRole.Standby first) {
        this.self = self;
        this.file = file;
        this.standby = first;
    }

    @Override
    public StartRole.Member awaitPlace() throws InterruptedException {
        while (true) {
            Thread.sleep(standby.syncInterval());
            switch (ask()) {
                case StartRole.Member member -> {
                    return member;
                }
                case StartRole.Standby still -> standby = still;
                case StartRole.Proxy _ -> throw new IllegalStateException("a standby of 0.4 never becomes a proxy");
            }
        }
    }

    @Override
    public void close() {
        // Each request closes its own client.
    }

    private StartRole ask() throws InterruptedException {
        try {
            return MachineStart.askAgain(self, known());
        } catch (StartFailure e) {
            LOG.warn("still standing by: {}", e.getMessage());
            return standby;
        }
    }

    // The members may have changed since.
    private List<String> known() {
        try {
            return file.read().orElse(standby.peerUrls());
        } catch (IOException e) {
            return standby.peerUrls();
        }
    }
}
