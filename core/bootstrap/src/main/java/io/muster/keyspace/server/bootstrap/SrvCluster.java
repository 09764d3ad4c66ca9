package io.muster.keyspace.server.bootstrap;

import io.muster.common.net.SrvRecords;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PeerUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.naming.NamingException;

/// A cluster whose founders are in the DNS, one per record of `_etcd-server-ssl._tcp` and
/// `_etcd-server._tcp`. The record of this member's own address gets its name. The others get numbers,
/// because their names are not needed. Source: `clustering.md` of etcd 2.3, "DNS discovery".
public final class SrvCluster {
    private final String name;
    private final Set<String> own;
    private final Consumer<String> notice;
    private final List<String> founders = new ArrayList<>();
    private int others;

    private SrvCluster(String name, Set<String> own, Consumer<String> notice) {
        this.name = name;
        this.own = own;
        this.notice = notice;
    }

    /// Looks up the founders.
    ///
    /// @param service the suffix of the service names; empty for none
    /// @param token as for [InitialCluster#parse]
    /// @param name this member's name
    /// @param peerUrls the addresses that other members use for this one
    /// @param notice gets each found record as one line, in etcd's words
    /// @throws IllegalArgumentException with a sentence for the user when there is no such cluster
    public static InitialCluster lookUp(
            String domain, String service, String token, String name, List<String> peerUrls, Consumer<String> notice) {
        InitialCluster found = read(domain, service, token, name, peerUrls, notice);
        if (found.named(name).isEmpty()) {
            throw new IllegalArgumentException("cannot find local etcd member \"" + name + "\" in SRV records; add a"
                    + " record for " + String.join(",", peerUrls)
                    + ", or set --initial-advertise-peer-urls to an address in the records: " + found.format());
        }
        return found;
    }

    /// As [#lookUp], but this server need not be in the records, as a proxy is not.
    public static InitialCluster read(
            String domain, String service, String token, String name, List<String> peerUrls, Consumer<String> notice) {
        Set<String> own = peerUrls.stream().map(PeerUrl::resolved).collect(Collectors.toSet());
        SrvCluster cluster = new SrvCluster(name, own, notice);
        List<String> faults = cluster.addAll(domain, service);
        if (faults.size() == 2) {
            faults.forEach(notice);
            notice.accept("SRV discovery failed: too many errors querying DNS SRV records");
            throw new IllegalArgumentException(faults.getLast() + "; check the records of " + domain
                    + ", or name the founders with --initial-cluster");
        }
        return InitialCluster.parse(String.join(",", cluster.founders), token);
    }

    /// The peer URLs in the records, as far as they can be read now.
    public static List<String> peerUrls(String domain, String service) {
        SrvCluster cluster = new SrvCluster("", Set.of(), _ -> {});
        var _ = cluster.addAll(domain, service);
        return cluster.founders.stream()
                .map(entry -> entry.substring(entry.indexOf('=') + 1))
                .toList();
    }

    /// Returns the lookups that have failed.
    private List<String> addAll(String domain, String service) {
        List<String> faults = new ArrayList<>();
        String suffix = service.isEmpty() ? "" : "-" + service;
        add("etcd-server-ssl" + suffix, "https://", domain, faults);
        add("etcd-server" + suffix, "http://", domain, faults);
        return faults;
    }

    private void add(String service, String scheme, String domain, List<String> faults) {
        try {
            for (SrvRecords.Target target : SrvRecords.lookUp("_" + service + "._tcp", domain)) {
                add(service, scheme + target.host() + ":" + target.port());
            }
        } catch (NamingException e) {
            faults.add("error querying DNS SRV records for _" + service + " " + e.getMessage());
        }
    }

    private void add(String service, String url) {
        if (!PeerUrl.isResolvable(url)) {
            notice.accept("couldn't resolve host " + url + " during SRV discovery");
            return;
        }
        String founder = own.contains(PeerUrl.resolved(url)) ? name : String.valueOf(others++);
        founders.add(founder + "=" + url);
        notice.accept("got bootstrap from DNS for " + service + " at " + url);
    }
}
