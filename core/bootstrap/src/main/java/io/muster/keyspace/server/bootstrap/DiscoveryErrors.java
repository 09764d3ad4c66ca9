package io.muster.keyspace.server.bootstrap;

/// The refusals that both discovery protocols have, each in the words of its etcd.
public sealed interface DiscoveryErrors permits UrlErrors, TokenErrors {

    DiscoveryRefusal clusterFull();

    DiscoveryRefusal duplicateName(String registrations);

    DiscoveryRefusal badRegistration(String fault);
}
