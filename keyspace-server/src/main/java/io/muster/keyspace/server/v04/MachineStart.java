package io.muster.keyspace.server.v04;

import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.member.cluster.MachineConfig;
import io.muster.member.cluster.Membership;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The first write in a cluster that a machine has started as in etcd 0.4.
public final class MachineStart {
    private static final Logger LOG = LoggerFactory.getLogger(MachineStart.class);

    private MachineStart() {}

    /// Sets `/_etcd/config` in a cluster that this machine founded alone, unless it has been set since.
    public static void configure(ClusterSource source, Membership membership, Keyspace keyspace) {
        if (!(source instanceof ClusterSource.V04Peers peers)
                || peers.config() == null
                || !membership.founders().equals(List.of(membership.self().id()))) {
            return;
        }
        String config = peers.config();
        Condition preset = new Condition(MachineConfig.DEFAULT.text(), 0);
        var _ = keyspace.submit(new Command.Create(MachineConfig.KEY, false, config, null))
                .thenCompose(outcome -> outcome instanceof Failure failure && failure.code() == ErrorCode.KEY_EXISTS
                        ? keyspace.submit(new Command.CompareAndSwap(MachineConfig.KEY, config, null, preset, false))
                        : CompletableFuture.completedFuture(outcome))
                .thenAccept(outcome ->
                        LOG.info("cluster config = {}: {}", config, outcome instanceof Event ? "set" : outcome));
    }
}
