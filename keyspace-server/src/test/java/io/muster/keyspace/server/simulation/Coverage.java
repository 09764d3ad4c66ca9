package io.muster.keyspace.server.simulation;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// How often the faults and checks of schedules with machines, stops or backups have applied, and how often
/// they were excluded.
final class Coverage {
    enum Item {
        BOOTSTRAP("bootstraps"),
        CRASH("crashes after a step"),
        REPLACEMENT("replacements"),
        RETIREMENT("retirements"),
        DEFERRED_HOOK("deferred hooks"),
        TAKEOVER("takeovers"),
        MOVE("corrected peer URLs"),
        ROLLBACK("rolled-back disks"),
        CLONE("clones"),
        SET_ASIDE("data directories set aside"),
        RETURN("machines that joined anew"),
        FAILOVER("originals beside a quorum of their copies"),
        OUSTED("originals that a copy had replaced"),
        STRANGER("other clusters at old addresses"),
        RECREATED_TOKEN("recreated tokens"),
        HELD_REGISTRATION("registrations held back"),
        REPORTED_TOKEN("foreign tokens reported"),
        PROMISE("promises tested"),
        NO_PROMISE("examinations with findings"),
        READY_MEMBER("new members ready"),
        READY_SPARE("probes passed by spares"),
        ROLLING_UPDATE("machines destroyed after a new one was ready"),
        SURGE("updates that added all new machines at once"),
        HEALED("clusters healed"),
        AUTOMATIC_RESTORE("automatic restores"),
        SUPERSEDED_START("superseded members that stayed out"),
        SUPERSEDED_STOP("that stopped"),
        SURVIVOR_STOPPED("survivors without a quorum that the operator stopped"),
        SKIPPED_FAULT("faults skipped as beyond the guarantees"),
        TOKEN_LOST_EARLY("excused: token lost during bootstrap"),
        NO_KNOWN_ADDRESS("excused: no known address left"),
        UNDECIDED_RETURN("excused: a former member cannot tell moves from copies"),
        UNNOTICED_SUCCESSION("excused: an old cluster served beside its successor"),
        MANUAL_RESTORE("excused: a restore needs the operator"),
        FORGOTTEN_CLUSTER("excused: bootstrap from a backup of an incomplete token"),
        // The items for stops begin here.
        RELEASED_SET("released sets stopped"),
        RELEASE_BESIDE_WEAKNESS("of those beside a weakness"),
        RELEASED_REMOVAL("released removals"),
        NO_RELEASE("requests without a release"),
        FLEET_LOCK_REBOOT("reboots by FleetLock"),
        LOCKSMITH_REBOOT("by locksmith"),
        JOINT_REBOOT("times several at once"),
        REFUSED_REBOOT("reboots refused"),
        STOPPED_POD("pods stopped"),
        STAYING_POD("decisions to stay"),
        HEALTHY_RELEASE("releases by healthy clusters"),
        RELEASE_BESIDE_SLOW_FOLLOWER("more with a slow follower"),
        UNNOTICED_DAMAGE("excused: damage found after the grant"),
        LATER_FULL_HEAP("excused: heap full after the grant"),
        IDLE_SLOW_DISK("excused: slow disk that was idle at the grant"),
        SLOW_LINK("excused: link too slow for an election"),
        SILENT_OLD_CALLER("excused: an old release's idle connection is silently blocked"),
        REFUSING_HISTORY("excused: a history may refuse writes"),
        LATER_REMOVAL("excused: removal after the grant"),
        // The items for backups begin here.
        COMPLETE_DEFAULT("default restores complete"),
        REFUSED_DEFAULT("refused"),
        UNBROKEN_BACKUP("not allowed to refuse"),
        BACKUP_LAG("lags measured"),
        REPORTED_LACK("clusters that report lacking writes"),
        NO_LACK("that must not"),
        PROVED_GAP("of those with a gap"),
        TOTAL_LOSS("total losses"),
        OPERATOR_RESTORE("restores"),
        EMPTY_START("empty starts"),
        OLD_IMAGES("starts from old images"),
        DROPPED_TIMELINE("timelines dropped"),
        PAST_STATE("past states restored beside wrong clocks"),
        EXPIRED_TIMELINE("timelines expired"),
        EXPIRED_OBJECT("objects expired");

        private final String text;

        Item(String text) {
            this.text = text;
        }
    }

    private final Map<Item, Long> counts = new EnumMap<>(Item.class);

    void count(Item item) {
        counts.merge(item, 1L, Long::sum);
    }

    long of(Item item) {
        return counts.getOrDefault(item, 0L);
    }

    void add(Coverage other) {
        other.counts.forEach((item, count) -> counts.merge(item, count, Long::sum));
    }

    @Override
    public String toString() {
        return line("machines: ", item -> item.compareTo(Item.RELEASED_SET) < 0) + "\n"
                + line(
                        "stops: ",
                        item -> item.compareTo(Item.RELEASED_SET) >= 0 && item.compareTo(Item.COMPLETE_DEFAULT) < 0)
                + "\n"
                + line("backups: ", item -> item.compareTo(Item.COMPLETE_DEFAULT) >= 0);
    }

    private String line(String title, Predicate<Item> wanted) {
        return Arrays.stream(Item.values())
                .filter(wanted)
                .map(item -> "%,d %s".formatted(of(item), item.text))
                .collect(Collectors.joining(", ", title, ""));
    }
}
