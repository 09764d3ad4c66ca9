package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.MembersJson;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The `member` commands.
record MemberCommands(AdminClient api, Terminal terminal) {
    // Before it rejects a removal, a member waits two election timeouts for the others.
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(10);

    private static final String PATH = "/v2/members";

    ExitCode list() throws CommandFailure {
        List<MemberInfo> members = all();
        long leader = api.ask(HttpRequest.get(PATH + "/leader"), MembersJson::readMember)
                .id();
        for (MemberInfo member : members) {
            String peers = " peerURLs=" + String.join(",", member.peerUrls());
            if (member.name().isEmpty()) {
                terminal.out().print(member.hexId() + "[unstarted]:" + peers + "\n");
            } else {
                terminal.out()
                        .print(member.hexId() + ": name=" + member.name() + peers + " clientURLs="
                                + String.join(",", member.clientUrls()) + " isLeader=" + (member.id() == leader)
                                + "\n");
            }
        }
        return ExitCode.OK;
    }

    ExitCode add(String name, String peerUrl) throws CommandFailure {
        HttpRequest request = HttpRequest.json("POST", PATH, MembersJson.writePeerUrls(List.of(peerUrl)));
        MemberInfo added = api.ask(request, MembersJson::readMember);
        terminal.printLine("Added member named " + name + " with ID " + added.hexId() + " to cluster");
        List<String> cluster = new ArrayList<>();
        for (MemberInfo member : all()) {
            String shown = member.id() == added.id() ? name : member.name();
            member.peerUrls().forEach(url -> cluster.add(shown + "=" + url));
        }
        terminal.printLine("");
        terminal.printLine("ETCD_NAME=\"" + name + "\"");
        terminal.printLine("ETCD_INITIAL_CLUSTER=\"" + String.join(",", cluster) + "\"");
        terminal.printLine("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        return ExitCode.OK;
    }

    ExitCode remove(String id) throws CommandFailure {
        List<MemberInfo> members = all();
        if (members.stream().noneMatch(member -> member.hexId().equals(id))) {
            for (MemberInfo member : members) {
                if (member.name().equals(id)) {
                    terminal.printError(
                            "A member is named " + id + "; name it by its ID: etcdctl member remove " + member.hexId());
                }
            }
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS, "Couldn't find a member in the cluster with an ID of " + id + ".");
        }
        new AdminClient(api.cluster().waitingAtLeast(REMOVAL_TIMEOUT)).ask(HttpRequest.delete(PATH + "/" + id));
        terminal.printLine("Removed member " + id + " from cluster");
        return ExitCode.OK;
    }

    ExitCode update(String id, List<String> peerUrls) throws CommandFailure {
        api.ask(HttpRequest.json("PUT", PATH + "/" + V2Request.encodePath(id), MembersJson.writePeerUrls(peerUrls)));
        terminal.printLine("Updated member with ID " + id + " in cluster");
        return ExitCode.OK;
    }

    private List<MemberInfo> all() throws CommandFailure {
        return api.ask(HttpRequest.get(PATH), MembersJson::read);
    }
}
