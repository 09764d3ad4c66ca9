package io.muster.keyspace.server;

import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ClientSockets;
import io.muster.keyspace.server.bootstrap.StartRole;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.keyspace.server.v04.MachineStart;
import io.muster.member.Machine;
import io.muster.member.cluster.Membership;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A machine beyond the active ones of a cluster, as in etcd 0.4. It forwards requests to the active
/// machines, and becomes a member as soon as there is room.
public final class StandbyServer implements RunningServer {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyServer.class);

    private final ServerConfig config;
    private final ServerTlsSetup tls;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);

    // Guarded by this.
    private RunningServer current;

    private StandbyServer(ServerConfig config, ServerTlsSetup tls, StartRole.Standby standby, RunningServer proxy) {
        this.config = config;
        this.tls = tls;
        this.current = proxy;
        this.thread = Thread.ofPlatform().name("standby").daemon().unstarted(() -> standBy(standby));
    }

    /// Starts a standby, which serves clients when this returns.
    ///
    /// @param sockets closed together with the standby
    static StandbyServer start(
            ServerConfig config, ServerTlsSetup tls, ClientSockets sockets, StartRole.Standby standby)
            throws StartFailure, InterruptedException {
        LOG.info(
                "standing by: the cluster already has {} active machines, the limit of activeSize",
                standby.activeSize());
        ClusterFile file;
        try {
            file = ClusterFile.ofStandby(config.dataDir());
        } catch (IOException e) {
            throw new StartFailure("cannot use " + Reason.of(config.dataDir(), e), e);
        }
        ProxyServer proxy = ProxyServer.start(config, tls, sockets, file, standby.peerUrls());
        StandbyServer server = new StandbyServer(config, tls, standby, proxy);
        server.thread.start();
        return server;
    }

    @Override
    public List<String> clientUrls() {
        return config.clientUrls();
    }

    @Override
    public void awaitStop() throws InterruptedException {
        closed.await();
    }

    @Override
    public synchronized int exitStatus() {
        return current.exitStatus();
    }

    @Override
    public synchronized void close() {
        if (closed.getCount() > 0) {
            closed.countDown();
            thread.interrupt();
            current.close();
        }
    }

    private void standBy(StartRole.Standby first) {
        StartRole.Standby standby = first;
        try {
            while (true) {
                Thread.sleep(standby.syncInterval());
                switch (ask(standby)) {
                    case StartRole.Member member -> {
                        becomeMember(member.membership()).awaitStop();
                        close();
                        return;
                    }
                    case StartRole.Standby still -> standby = still;
                    case StartRole.Proxy _ -> throw new IllegalStateException("a standby of 0.4 never becomes a proxy");
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("no longer standing by");
        } catch (StartFailure e) {
            LOG.error("this machine was accepted, but cannot start as a member: {}", e.getMessage());
            close();
        }
    }

    private StartRole ask(StartRole.Standby standby) throws InterruptedException {
        List<String> peerUrls = known(standby.peerUrls());
        try {
            return MachineStart.askAgain(config.member(0), peerUrls);
        } catch (StartFailure e) {
            LOG.warn("still standing by: {}", e.getMessage());
            return standby;
        }
    }

    // The members may have changed since.
    private List<String> known(List<String> before) {
        try {
            return ClusterFile.ofStandby(config.dataDir()).read().orElse(before);
        } catch (IOException e) {
            return before;
        }
    }

    private synchronized RunningServer becomeMember(Membership membership) throws StartFailure, InterruptedException {
        if (closed.getCount() == 0) {
            throw new InterruptedException("closed in the meantime");
        }
        LOG.info("there is room among the active machines: joining them");
        current.close();
        ClientSockets sockets = ClientSockets.bind(config.addresses().listenClients(), "listen-client-urls");
        try {
            ClientSockets.checkPeers(config.addresses().listenPeers());
            current = KeyspaceServer.start(
                    new MemberLaunch(
                            config,
                            membership,
                            tls,
                            MemberMode.begin(config, tls, ModeRules.ofSettings(config)),
                            null,
                            Machine.REAL,
                            MemberLaunch.UNLIMITED),
                    sockets);
            return current;
        } catch (StartFailure | RuntimeException e) {
            sockets.close();
            throw e;
        }
    }
}
