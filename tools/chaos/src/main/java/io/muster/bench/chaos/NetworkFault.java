package io.muster.bench.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The faults of links between members: cuts and delays.
sealed interface NetworkFault extends Fault {
    /// The leader is isolated.
    record LeaderAlone() implements NetworkFault {
        @Override
        public String name() {
            return "leader-alone";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.cutOff(cluster.leader());
            return true;
        }
    }

    /// The members are split into two groups. At most one has a majority.
    record Halves(int pick) implements NetworkFault {
        @Override
        public String name() {
            return "halves";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            List<Integer> all = new ArrayList<>(
                    cluster.members().stream().map(ChaosMember::number).toList());
            Collections.rotate(all, pick);
            int half = all.size() / 2;
            cluster.network().cut(Link.between(all.subList(0, half), all.subList(half, all.size())));
            return true;
        }
    }

    /// No member receives messages from the leader, which still receives theirs.
    record OneWay() implements NetworkFault {
        @Override
        public String name() {
            return "one-way";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.silence(cluster.leader());
            return true;
        }
    }

    /// A member is isolated for so long that waiting for TCP's next retry would take too much time.
    record LongCut(int pick) implements NetworkFault {
        @Override
        public String name() {
            return "long-cut";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.cutOff(cluster.member(pick));
            return true;
        }
    }

    /// All traffic of a member is delayed.
    record Delay(int pick, Duration by) implements NetworkFault {
        @Override
        public String name() {
            return "delay";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.network().delay(cluster.member(pick).number(), by);
            return true;
        }
    }
}
