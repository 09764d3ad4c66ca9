package io.muster.keyspace.server.simulation;

import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.MemberProbe;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.MemberIds;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A start script that takes a member for an empty one. It removes the member, adds its peer URL again, and starts
/// it on its old data with the present members as its list. It repeats each command until it has an effect.
record ReaddScript(World world, Machines machines, SimulatedMachine machine, SimulatedMember old) {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    static void begin(World world, Machines machines, SimulatedMachine machine) {
        SimulatedMember old = machine.member().orElseThrow();
        machines.checks().scriptRemoves(old.id());
        machine.yieldToScript();
        new ReaddScript(world, machines, machine, old).step();
    }

    private void step() {
        var members = old.history().log().image().members();
        List<String> urls = List.of(machine.peerUrl());
        long added = MemberIds.member(urls, " after " + old.id());
        if (members.removed().contains(added) || members.member(added).isPresent()) {
            machine.startAsAdded(() -> list(added));
            return;
        }
        MemberChange change = members.removed().contains(old.id())
                ? new MemberChange.Add(new MemberInfo(added, "", urls, List.of()))
                : new MemberChange.Remove(old.id());
        world.leader().ifPresent(leader -> world.clients().change(leader, MemberProbe.change(leader.member(), change)));
        world.timeline().after(RETRY_NANOS, this::step);
    }

    private InitialCluster list(long added) {
        return InitialCluster.parse(
                old.history().log().image().members().present().values().stream()
                        .map(member ->
                                name(member, added) + "=" + member.peerUrls().getFirst())
                        .collect(Collectors.joining(",")),
                Machines.CLUSTER_TOKEN);
    }

    private String name(MemberInfo member, long added) {
        if (member.id() == added) {
            return machine.name();
        }
        return member.name().isEmpty() ? member.hexId() : member.name();
    }
}
