package io.muster.keyspace.server.bootstrap;

import io.muster.keyspace.server.bootstrap.DiscoveryRefusal.Reason;

/// The messages for each [DiscoveryRefusal] of a token in an etcd. Each starts with the text of etcd 3.6.
public record TokenErrors(String token) implements DiscoveryErrors {
    static final String REGISTRY = "/_etcd/registry/";

    private static final String NEW_TOKEN = "use a new discovery token";

    String sizeKey() {
        return REGISTRY + token + "/_config/size";
    }

    DiscoveryRefusal sizeNotFound() {
        return new DiscoveryRefusal(
                Reason.UNKNOWN_TOKEN,
                "discovery: size key not found: discovery token " + token + " is unknown or has no size",
                "check --discovery-token, or store the number of members: etcdctl put " + sizeKey() + " 3");
    }

    DiscoveryRefusal badSize(String size) {
        return new DiscoveryRefusal(
                Reason.BAD_SIZE,
                "discovery: size key is bad: discovery token " + token + " asks for '" + size + "' members",
                "store a number of at least 1: etcdctl put " + sizeKey() + " 3");
    }

    @Override
    public DiscoveryRefusal clusterFull() {
        return new DiscoveryRefusal(
                Reason.CLUSTER_FULL,
                "discovery: cluster is full: discovery token " + token + " was used",
                NEW_TOKEN + ", or add this member to the cluster with etcdctl member add");
    }

    @Override
    public DiscoveryRefusal duplicateName(String registrations) {
        return new DiscoveryRefusal(
                Reason.DUPLICATE_NAME,
                "discovery: found duplicate name: members with one name have registered with discovery token " + token
                        + ": " + registrations,
                "give every node a name of its own and " + NEW_TOKEN);
    }

    @Override
    public DiscoveryRefusal badRegistration(String fault) {
        return new DiscoveryRefusal(
                Reason.BAD_REGISTRATION,
                "discovery: invalid peer URL: a registration with discovery token " + token + " cannot be read: "
                        + fault,
                "check the registrations with etcdctl get --prefix " + REGISTRY + token + " and " + NEW_TOKEN);
    }

    DiscoveryRefusal rejected(String reason) {
        return new DiscoveryRefusal(
                Reason.REJECTED,
                "discovery: " + reason,
                "check --discovery-user and --discovery-password, and what this user may read and write below "
                        + REGISTRY + token);
    }
}
