package io.muster.keyspace.server.bootstrap;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.DiscoveryRefusal.Reason;

/// The messages for each [DiscoveryRefusal]. Each starts with etcd's text, because users search for it.
///
/// @param url the discovery URL, as given
public record UrlErrors(String url) implements DiscoveryErrors {
    @Override
    public DiscoveryRefusal clusterFull() {
        return new DiscoveryRefusal(
                Reason.CLUSTER_FULL,
                "discovery: cluster is full: discovery token " + url + " was used",
                "generate a new discovery token and try to bootstrap again");
    }

    public DiscoveryRefusal duplicateId(MemberInfo self) {
        return new DiscoveryRefusal(
                Reason.DUPLICATE_ID,
                "discovery: found duplicate id: member \"" + self.name() + "\" (" + self.hexId()
                        + ") has previously registered with discovery service token " + url
                        + ", but the data directory holds no valid cluster",
                "check the data directory if the previous bootstrap succeeded, or use a new discovery token if it failed");
    }

    @Override
    public DiscoveryRefusal duplicateName(String registrations) {
        return new DiscoveryRefusal(
                Reason.DUPLICATE_NAME,
                "discovery: found duplicate name: members with one name have registered with discovery service token "
                        + url + ": " + registrations,
                "give every node a name of its own and use a new discovery token");
    }

    DiscoveryRefusal unknownToken(DiscoveryAnswer.Denied denied) {
        return new DiscoveryRefusal(
                Reason.UNKNOWN_TOKEN,
                denied + ": discovery token " + url + " is unknown or has no size",
                "ask the discovery service's /new?size=N for a new one");
    }

    DiscoveryRefusal badSize(String size) {
        return new DiscoveryRefusal(
                Reason.BAD_SIZE,
                "discovery: size key is bad: discovery token " + url + " asks for '" + size + "' members",
                "use a new discovery token with a size of at least 1");
    }

    @Override
    public DiscoveryRefusal badRegistration(String fault) {
        return new DiscoveryRefusal(
                Reason.BAD_REGISTRATION,
                "discovery: invalid URL: a registration with discovery service token " + url + " cannot be read: "
                        + fault,
                "check the registrations with curl " + url + " and use a new discovery token");
    }

    public DiscoveryRefusal badEndpoint(String what) {
        return new DiscoveryRefusal(
                Reason.BAD_ENDPOINT,
                "discovery: bad discovery endpoint: " + url + ": " + what,
                "give the whole URL that the discovery service's /new answered");
    }

    public DiscoveryRefusal noAnswer(String reason) {
        return new DiscoveryRefusal(
                Reason.NO_ANSWER,
                "discovery: context deadline exceeded: " + url + ": " + reason,
                "check the discovery service and start again");
    }

    public DiscoveryRefusal withdrawn(MemberInfo self) {
        return new DiscoveryRefusal(
                Reason.WITHDRAWN,
                "discovery: member \"" + self.name() + "\" (" + self.hexId()
                        + ") is no longer registered with discovery service token " + url,
                "start again to register once more, or use a new discovery token");
    }

    DiscoveryRefusal rejected(DiscoveryAnswer.Denied denied) {
        return new DiscoveryRefusal(
                Reason.REJECTED,
                "discovery: " + url + " refused: " + denied,
                "check its content with curl " + url + " or use a new discovery token");
    }
}
