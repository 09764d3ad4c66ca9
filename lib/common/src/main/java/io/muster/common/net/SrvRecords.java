package io.muster.common.net;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;

/// The SRV records of a DNS name. Source: RFC 2782.
public final class SrvRecords {
    private static final Comparator<Target> BY_PRIORITY = Comparator.comparingInt(Target::priority)
            .thenComparing(Target::host)
            .thenComparingInt(Target::port);

    private SrvRecords() {}

    /// A server of the service.
    ///
    /// @param host without the dot at its end
    public record Target(int priority, String host, int port) {}

    /// Looks up the records, sorted by ascending priority value. Blocks until the name servers respond.
    ///
    /// @param service for example `_etcd-server._tcp`
    /// @throws NamingException when there are none or no server responds; the message names the reason
    public static List<Target> lookUp(String service, String domain) throws NamingException {
        String name = service + "." + domain;
        try {
            List<Target> targets = new ArrayList<>();
            for (String record : DnsQuery.records(name, "SRV")) {
                targets.add(parse(record));
            }
            // the root as a target means that the service is not available
            targets.removeIf(target -> target.host().isEmpty());
            if (targets.isEmpty()) {
                throw new NamingException("the service is not offered there");
            }
            targets.sort(BY_PRIORITY);
            return targets;
        } catch (NameNotFoundException e) {
            throw because("lookup " + name + ": no such host", e);
        } catch (NamingException e) {
            throw because("lookup " + name + ": " + e.getMessage(), e);
        }
    }

    private static NamingException because(String message, NamingException cause) {
        NamingException failure = new NamingException(message);
        failure.setRootCause(cause);
        return failure;
    }

    // priority weight port target
    private static Target parse(String record) throws NamingException {
        String[] fields = record.strip().split("\\s+", -1);
        if (fields.length != 4) {
            throw new NamingException("the record '" + record + "' is malformed");
        }
        try {
            return new Target(
                    Integer.parseInt(fields[0]), fields[3].replaceFirst("\\.$", ""), Integer.parseInt(fields[2]));
        } catch (NumberFormatException e) {
            throw because("the record '" + record + "' is malformed", new NamingException(e.getMessage()));
        }
    }
}
