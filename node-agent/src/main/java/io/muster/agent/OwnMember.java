package io.muster.agent;

import io.muster.agent.machine.FleetDrain;
import io.muster.agent.machine.LeaveRecord;
import io.muster.agent.machine.LeaveRecord.Fact;
import io.muster.agent.machine.MemberService;
import io.muster.agent.machine.Root;
import io.muster.agent.machine.StepFailed;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.ClusterLookup;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.join.MembershipClient;
import io.muster.member.cluster.PublishedCluster;
import io.muster.storage.DataDir;
import io.muster.storage.MemberIdentity;
import io.muster.storage.RemovalMark;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// This machine's member or proxy, as `leave` and `join` see it.
///
/// @param variables the caller's `ETCD_JOIN_*` variables, which override those of the unit
record OwnMember(
        MemberService service,
        ServerConfig config,
        Map<String, String> variables,
        LeaveRecord record,
        FleetDrain fleet,
        MembershipClient client,
        Consumer<String> progress)
        implements AutoCloseable {
    /// How long a wait pauses between two looks.
    static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    static final String LOGIN = "ETCD_JOIN_USER";

    static OwnMember of(TargetSystem target, Map<String, String> variables, Consumer<String> progress)
            throws CommandFailed, IOException, StepFailed, StartFailure {
        if (!target.runsSystemd()) {
            throw new CommandFailed("this system does not run systemd; use etcd --join and etcdctl member remove");
        }
        if (!Files.isWritable(target.root().resolve("run/systemd/system"))) {
            throw new CommandFailed("only root can change this machine's membership; use sudo");
        }
        Root root = target.disk();
        MemberService service = MemberService.find(root, target.host());
        Map<String, String> environment = new HashMap<>(service.environment());
        environment.putAll(variables);
        // The other variables of --join are read only with it.
        environment.merge("ETCD_JOIN", "auto", (own, auto) -> own.isEmpty() ? auto : own);
        ServerConfig config = ServerConfig.parse(List.of(), environment);
        if (!config.dataDir().isAbsolute()) {
            throw new CommandFailed("%s has the relative data directory %s; make it absolute"
                    .formatted(service.name(), config.dataDir()));
        }
        LeaveRecord record = new LeaveRecord(root);
        if (!record.has(Fact.LEFT)) {
            // The unit may have started another member since.
            record.remove(Fact.REMOVED);
        }
        return new OwnMember(
                service,
                config,
                variables,
                record,
                new FleetDrain(root, target.host(), service.machineId(), progress),
                new MembershipClient(config, variables.getOrDefault(LOGIN, "")),
                progress);
    }

    /// Empty for a proxy, and before the first start.
    Optional<MemberIdentity> identity() {
        return DataDir.inspect(config.dataDir());
    }

    /// Whether the member is known to have been removed.
    boolean isRemoved() throws IOException {
        return RemovalMark.isSet(config.dataDir()) || record.has(Fact.REMOVED);
    }

    /// The client URLs among `given`, or else those of the other members, if any responds.
    List<String> others(List<String> given) throws IOException, StartFailure, InterruptedException {
        List<String> known = given.isEmpty() ? client.otherMembers() : given;
        Optional<PublishedCluster> published = known.isEmpty() ? ClusterLookup.published(config) : Optional.empty();
        return published.isPresent() ? client.membersOf(published.get()) : known;
    }

    @Override
    public void close() {
        client.close();
    }
}
