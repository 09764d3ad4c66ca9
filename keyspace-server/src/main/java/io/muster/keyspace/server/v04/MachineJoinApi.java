package io.muster.keyspace.server.v04;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.cluster.MemberIds;
import io.muster.member.cluster.PeerUrl;
import io.muster.member.peer.ClusterView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// The API by which machines join as in etcd 0.4: `/join` with their name and addresses. A machine that
/// returns without its data, with the same name and address, replaces its former member. The response is the
/// new member's id; in etcd 0.4 it was a log index, which has no meaning here.
final class MachineJoinApi {
    static final String PATH = "/join";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final ClusterView cluster;

    MachineJoinApi(ClusterView cluster) {
        this.cluster = cluster;
    }

    CompletableFuture<MachineResponse> join(byte[] body) {
        String name;
        String peerUrl;
        try {
            JsonNode machine = JSON.readTree(body);
            name = machine.path("name").asText();
            peerUrl = PeerUrl.check(machine.path("raftURL").asText());
        } catch (IOException | IllegalArgumentException e) {
            return done(MachineResponse.failed(400, "the body does not describe a machine: " + e.getMessage()));
        }
        if (name.isEmpty()) {
            return done(MachineResponse.failed(400, "the machine has no name"));
        }
        Optional<MemberInfo> there = cluster.members().stream()
                .filter(member -> member.peerUrls().contains(peerUrl))
                .findFirst();
        Optional<MemberInfo> namesake = cluster.members().stream()
                .filter(member ->
                        member.name().equals(name) && !member.peerUrls().contains(peerUrl))
                .findFirst();
        if (namesake.isPresent()) {
            return done(MachineResponse.failed(409, taken(namesake.get())));
        }
        if (there.isEmpty()) {
            return add(peerUrl);
        }
        MemberInfo member = there.get();
        if (member.name().isEmpty()) {
            return done(letIn(member.id()));
        }
        return member.name().equals(name)
                ? change(new MemberChange.Remove(member.id()), () -> add(peerUrl))
                : done(MachineResponse.failed(409, taken(member)));
    }

    private CompletableFuture<MachineResponse> add(String peerUrl) {
        List<String> urls = List.of(peerUrl);
        // This must not be an id that has been used before.
        long id = MemberIds.member(urls, UUID.randomUUID().toString());
        return change(new MemberChange.Add(new MemberInfo(id, "", urls, List.of())), () -> done(letIn(id)));
    }

    private CompletableFuture<MachineResponse> change(MemberChange change, Next next) {
        return cluster.change(change)
                .thenCompose(outcome -> isDone(outcome)
                        ? next.answer()
                        : done(MachineResponse.failed(500, "the cluster rejected the machine: " + outcome)));
    }

    private static boolean isDone(CommandOutcome outcome) {
        return outcome instanceof MembershipOutcome decided && decided.verdict() == MemberVerdict.DONE;
    }

    private static MachineResponse letIn(long id) {
        return MachineResponse.ok(JSON.createObjectNode().put("id", Long.toHexString(id)));
    }

    private static String taken(MemberInfo member) {
        return "machine " + member.name() + " exists already, at " + String.join(",", member.peerUrls())
                + "; remove it first with DELETE /v2/admin/machines/" + member.name();
    }

    private static CompletableFuture<MachineResponse> done(MachineResponse answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private interface Next {
        CompletableFuture<MachineResponse> answer();
    }
}
