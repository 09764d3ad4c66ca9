package io.muster.discovery.registry;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import java.util.List;

/// The value that a node registers. The two generations of etcd write different ones.
public sealed interface Registration {
    /// A value of etcd 2.0 and later: `name=url`, repeated for each of the node's URLs.
    record Named(String name, List<String> peerUrls) implements Registration {
        public Named {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /// A value of etcd 0.4: only an address. The node's name is that of the key.
    record AddressOnly(String peerUrl) implements Registration {}

    /// Parses a value.
    ///
    /// @throws Invalid when no node of either generation could use it
    static Registration parse(String value) throws Invalid {
        try {
            if (value.startsWith("http://") || value.startsWith("https://")) {
                return new AddressOnly(InitialCluster.member("any", List.of(value), "")
                        .peerUrls()
                        .getFirst());
            }
            List<MemberInfo> members = InitialCluster.parse(value, "").members();
            if (members.size() != 1) {
                throw new Invalid("'" + value + "' names " + members.size()
                        + " members; a node registers itself alone, as name=peer-url");
            }
            MemberInfo member = members.getFirst();
            return new Named(member.name(), member.peerUrls());
        } catch (IllegalArgumentException e) {
            throw new Invalid(
                    value.isEmpty() ? "the value is empty; register as name=peer-url" : String.valueOf(e.getMessage()));
        }
    }

    /// The reason why a value would make every node of the cluster give up.
    final class Invalid extends Exception {
        private static final long serialVersionUID = 1L;

        Invalid(String reason) {
            super(reason, null, false, false);
        }

        String reason() {
            return String.valueOf(getMessage());
        }
    }
}
