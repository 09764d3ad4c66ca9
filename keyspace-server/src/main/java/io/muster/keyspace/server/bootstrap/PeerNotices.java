package io.muster.keyspace.server.bootstrap;

import io.muster.keyspace.Node;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/// The lines that tell a user which members have registered. Each is named once.
final class PeerNotices {
    private final Consumer<String> notice;
    private String self;
    private final Set<String> announced = new HashSet<>();

    /// @param self the id of this member, in hexadecimal digits
    PeerNotices(Consumer<String> notice, String self) {
        this.notice = notice;
        this.self = self;
    }

    void announce(RegisteredPeers roster) {
        for (Node founder : roster.founders()) {
            String id = founder.key().name();
            if (announced.add(id)) {
                notice.accept("discovery: found " + (id.equals(self) ? "self " : "peer ") + id + " in the cluster: "
                        + founder.value());
            }
        }
    }

    void waiting(RegisteredPeers roster) {
        int found = roster.founders().size();
        notice.accept("discovery: found " + found + " peer(s), waiting for " + (roster.size() - found) + " more");
    }

    void complete(RegisteredPeers roster) {
        notice.accept("discovery: found " + roster.size() + " needed peer(s)");
    }

    /// Announces that an earlier start has registered, perhaps with other peer URLs and thus another ID.
    void resume(String id) {
        self = id;
        notice.accept("discovery: resuming with the registration " + id + " of an earlier start");
    }
}
