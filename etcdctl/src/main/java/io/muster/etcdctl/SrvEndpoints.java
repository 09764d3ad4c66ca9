package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.common.net.SrvRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.naming.NamingException;

/// The client endpoints from a domain's SRV records: `_etcd-client-ssl._tcp` for https and `_etcd-client._tcp`
/// for http. Source: `clustering.md` of etcd 2.3, "DNS discovery".
final class SrvEndpoints {
    private SrvEndpoints() {}

    /// Looks up the records.
    ///
    /// @throws CommandFailure in etcdctl's words, when there are none
    static List<Endpoint> of(String domain) throws CommandFailure {
        return of(domain, "", true);
    }

    /// Looks up the records of one of several clusters in a domain.
    ///
    /// @param name the suffix of the service name; empty for none
    /// @param insecure whether to include endpoints without TLS, and outside the domain
    static List<Endpoint> of(String domain, String name, boolean insecure) throws CommandFailure {
        String suffix = (name.isEmpty() ? "" : "-" + name) + "._tcp";
        List<Endpoint> endpoints = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        lookUp("_etcd-client-ssl" + suffix, domain, "https://", endpoints, faults);
        if (insecure) {
            lookUp("_etcd-client" + suffix, domain, "http://", endpoints, faults);
        }
        if (endpoints.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "dns lookup errors: " + String.join(" and ", faults) + "; name the members with --endpoints");
        }
        if (!insecure) {
            requireWithin(domain, endpoints);
        }
        return endpoints;
    }

    /// Refuses targets outside the domain, whose own certificates would let a forged record pass.
    static void requireWithin(String domain, List<Endpoint> endpoints) throws CommandFailure {
        for (Endpoint endpoint : endpoints) {
            if (!dotted(endpoint.host()).endsWith(dotted(domain))) {
                throw CommandFailure.error(
                        ExitCode.BAD_ARGUMENTS,
                        "the SRV target " + endpoint.host() + " is outside the domain " + domain
                                + ", which --insecure-discovery=false does not allow; name the members with --endpoints");
            }
        }
    }

    private static String dotted(String name) {
        return "." + name.toLowerCase(Locale.ROOT) + (name.endsWith(".") ? "" : ".");
    }

    private static void lookUp(
            String service, String domain, String scheme, List<Endpoint> endpoints, List<String> faults) {
        try {
            for (SrvRecords.Target target : SrvRecords.lookUp(service, domain)) {
                endpoints.add(Endpoint.parse(scheme + target.host() + ":" + target.port()));
            }
        } catch (NamingException | IllegalArgumentException e) {
            faults.add(String.valueOf(e.getMessage()));
        }
    }
}
