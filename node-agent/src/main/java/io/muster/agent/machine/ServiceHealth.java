package io.muster.agent.machine;

import io.muster.common.os.ServiceCondition;
import io.muster.storage.RemovalMark;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What the member and fleetd report about their part in the cluster, whether or not the user-data starts them. An
/// active unit does not show that.
public final class ServiceHealth {
    // Written by member-stopped.sh.
    private static final String MEMBER_REFUSED = "/run/muster-member/removed";

    // Written by fleetd, after systemd has reported its start.
    private static final String FLEET_CONDITION = "/run/fleet/condition";
    private static final Duration FLEET_START = Duration.ofSeconds(15);

    private final Root root;
    private final CommandRunner host;
    private final Systemctl systemd;
    private final UnitHealth units;

    public ServiceHealth(Root root, CommandRunner host) {
        this.root = root;
        this.host = host;
        this.systemd = new Systemctl(host);
        this.units = new UnitHealth(host);
    }

    public List<Health> check() throws IOException, StepFailed {
        if (new LeaveRecord(root).has(LeaveRecord.Fact.LEFT)) {
            return List.of(new Health.Noted(
                    "this machine has left its cluster, so its member stays stopped; to return: node-agent join"));
        }
        List<Health> checks = new ArrayList<>();
        checkMember(checks);
        checkFleet(checks);
        return checks;
    }

    private void checkMember(List<Health> checks) throws IOException, StepFailed {
        boolean runs = false;
        for (String unit : JobGraph.MEMBERS) {
            UnitState state = systemd.state(unit);
            if (state.isUp() && !state.isAlias()) {
                checks.add(units.ofEnabled(unit));
            }
            if (state.isActive() && state.isRunning() && !state.isAlias()) {
                runs = true;
                checks.add(reported(state.statusText())
                        .orElseGet(() -> new Health.Noted(
                                unit + " does not report whether it has a leader; check with etcdctl doctor")));
            }
        }
        if (!runs) {
            removal().ifPresent(checks::add);
        }
    }

    private Optional<Health> removal() throws IOException, StepFailed {
        MemberService service = MemberService.find(root, host);
        if (isMarked(service)) {
            return Optional.of(
                    new Health.Bad(
                            "the member was removed from its cluster; to rejoin, run node-agent join, or to stay out, node-agent leave"));
        }
        return root.read(MEMBER_REFUSED).isPresent() && service.hasEnded()
                ? Optional.of(new Health.Bad(
                        "the member was removed from its cluster, or a running member has its name, peer URL or data, as on a cloned machine; see journalctl -u "
                                + service.name()))
                : Optional.empty();
    }

    private boolean isMarked(MemberService service) throws IOException {
        try {
            String dataDir = service.environment().getOrDefault("ETCD_DATA_DIR", "");
            return dataDir.startsWith("/") && RemovalMark.isSet(root.resolve(dataDir));
        } catch (StepFailed e) {
            // no such unit is installed
            return false;
        }
    }

    private void checkFleet(List<Health> checks) throws IOException, StepFailed {
        UnitState state = systemd.state(FleetDrain.SERVICE);
        if (state.isUp()) {
            checks.add(units.ofEnabled(FleetDrain.SERVICE));
        }
        if (!state.isActive()) {
            return;
        }
        Optional<Health> reported = root.read(FLEET_CONDITION).flatMap(ServiceHealth::reported);
        if (reported.isPresent()) {
            checks.add(reported.get());
        } else if (state.activeFor().compareTo(FLEET_START) < 0) {
            checks.add(new Health.Waiting("fleetd is starting"));
        }
    }

    private static Optional<Health> reported(String line) {
        return ServiceCondition.parse(line.strip()).map(condition -> switch (condition.level()) {
            case OK -> new Health.Good();
            case NOTE -> new Health.Noted(condition.text());
            case WAITING -> new Health.Waiting(condition.text());
            case FAILED -> new Health.Bad(condition.text());
        });
    }
}
