package io.muster.bench.chaos;

/// The faults of processes: kills, pauses and restarts.
sealed interface ProcessFault extends Fault {
    /// SIGKILL of a member.
    record Kill(int pick) implements ProcessFault {
        @Override
        public String name() {
            return "kill";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.member(pick).running().kill();
            return true;
        }
    }

    /// SIGSTOP of the leader, which does not know afterwards how long it was stopped.
    record Pause() implements ProcessFault {
        @Override
        public String name() {
            return "pause";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.leader().running().pause();
            return true;
        }
    }

    /// SIGSTOP of a follower, which may then serve clients before it learns what it missed.
    record PauseFollower(int pick) implements ProcessFault {
        @Override
        public String name() {
            return "pause-follower";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.follower(pick).running().pause();
            return true;
        }
    }

    /// Every member in turn stops and restarts.
    record RollingRestart() implements ProcessFault {
        @Override
        public String name() {
            return "rolling-restart";
        }

        @Override
        public boolean lasts() {
            return false;
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            for (ChaosMember member : cluster.members()) {
                member.running().stop();
                member.start();
                cluster.awaitHealthy();
            }
            return true;
        }
    }

    /// SIGKILL of all members at once.
    record KillAll() implements ProcessFault {
        @Override
        public String name() {
            return "kill-all";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.killAll();
            return true;
        }
    }
}
