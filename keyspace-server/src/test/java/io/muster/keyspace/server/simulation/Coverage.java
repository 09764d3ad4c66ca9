package io.muster.keyspace.server.simulation;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/// How often the faults and checks of schedules with machines have applied, and how often they were excluded.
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
        RECREATED_TOKEN("recreated tokens"),
        HELD_REGISTRATION("registrations held back"),
        REPORTED_TOKEN("foreign tokens reported"),
        PROMISE("promises tested"),
        NO_PROMISE("examinations with findings"),
        READY_MEMBER("new members ready"),
        READY_SPARE("probes passed by spares"),
        ROLLING_UPDATE("machines destroyed after a new one was ready"),
        HEALED("clusters healed"),
        SKIPPED_FAULT("faults skipped as beyond the guarantees"),
        TOKEN_LOST_EARLY("excused: token lost during bootstrap"),
        NO_KNOWN_ADDRESS("excused: no known address left"),
        FORGOTTEN_CLUSTER("excused: bootstrap from a backup of an incomplete token");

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
        return Arrays.stream(Item.values())
                .map(item -> "%,d %s".formatted(of(item), item.text))
                .collect(Collectors.joining(", ", "machines: ", ""));
    }
}
