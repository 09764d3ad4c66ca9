package io.muster.consensus;

import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log lines about elections, in the words that etcd's guides show.
final class ElectionLog {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionLog.class);

    private final String self;
    private RaftStatus last = new RaftStatus(MemberRole.FOLLOWER, 0, 0, 0);

    ElectionLog(long self) {
        this.self = Long.toHexString(self);
    }

    /// Call after every possible change, always from the same thread.
    void tell(RaftStatus now) {
        boolean elected = now.role() == MemberRole.LEADER && now.term() > last.term();
        if (elected) {
            became(MemberRole.CANDIDATE, now);
        }
        if (now.role() != last.role() || elected) {
            became(now.role(), now);
        }
        if (now.leaderId() != last.leaderId() || now.term() != last.term()) {
            leader(now);
        }
        last = now;
    }

    private void became(MemberRole role, RaftStatus now) {
        LOG.info("{} became {} at term {}", self, role.name().toLowerCase(Locale.ROOT), now.term());
    }

    private void leader(RaftStatus now) {
        String before = Long.toHexString(last.leaderId());
        String leader = Long.toHexString(now.leaderId());
        if (now.leaderId() == 0) {
            if (last.leaderId() != 0) {
                LOG.info("raft.node: {} lost leader {} at term {}", self, before, now.term());
            }
        } else if (last.leaderId() == 0 || last.leaderId() == now.leaderId()) {
            LOG.info("raft.node: {} elected leader {} at term {}", self, leader, now.term());
        } else {
            LOG.info("raft.node: {} changed leader from {} to {} at term {}", self, before, leader, now.term());
        }
    }
}
