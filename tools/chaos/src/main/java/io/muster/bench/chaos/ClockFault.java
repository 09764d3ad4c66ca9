package io.muster.bench.chaos;

import java.time.Duration;

/// The faults of clocks. They end with a correct clock, and never change that of the machine.
sealed interface ClockFault extends Fault {
    /// The leader's clock jumps by seconds.
    record ClockJump(Duration by) implements ClockFault {
        @Override
        public String name() {
            return "clock-jump";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.jumpClock(cluster.leader(), by);
            return true;
        }
    }

    /// The leader's clock jumps by hours, as after a machine's sleep.
    record ClockHours(Duration by) implements ClockFault {
        @Override
        public String name() {
            return "clock-hours";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.jumpClock(cluster.leader(), by);
            return true;
        }
    }

    /// All members lose power, and boot with clocks that are hours off, such as hardware clocks in local time.
    /// Every leader is therefore affected. The clocks are corrected later, under load.
    record WrongBoot(Duration by) implements ClockFault {
        @Override
        public String name() {
            return "wrong-boot";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.killAll();
            for (ChaosMember member : cluster.members()) {
                cluster.jumpClock(member, by);
                member.start();
            }
            cluster.awaitHealthy();
            return true;
        }
    }
}
