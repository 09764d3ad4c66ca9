package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.Coverage.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The moves that involve the backup target. Each restore, empty start and boot of images happens at a new *site*: a
/// world that shares only the time and the target with the others, and has the same checks.
final class Sites {
    private final List<Site> all = new ArrayList<>();
    private final List<Site> intact = new ArrayList<>();
    private final Map<Integer, World> images = new HashMap<>();
    private Site current;
    private int sites;
    private int wrongBoots;

    record Site(World world, Operator operator) {}

    Sites(World first, Operator operator) {
        this.current = new Site(first, operator);
        all.add(current);
        intact.add(current);
    }

    /// Returns the site for the following moves.
    Site perform(Move move) {
        World world = current.world();
        world.tell(move.text());
        if (move.kind() != Move.Kind.TARGET) {
            world.backups().ifPresent(backups -> perform(move, backups));
        } else if (world.backups().isEmpty()) {
            var backups = new SimulatedBackups(
                    world, Duration.ofMillis(move.number(0)), Duration.ofMillis(move.number(1)), Duration.ZERO);
            world.useBackups(backups);
            if (move.number(2) == BackupMoves.WRITE_ONCE) {
                backups.target().makeWriteOnce();
            } else if (move.number(2) == BackupMoves.DIRECTORIES) {
                backups.separate();
            }
        }
        return current;
    }

    private void perform(Move move, SimulatedBackups backups) {
        World world = current.world();
        BackupOperator operator = new BackupOperator(world, backups);
        switch (move.kind()) {
            case TARGET_DOWN -> backups.target().goDown();
            case TARGET_CUT -> backups.target().cutOff(move.number(0));
            case TARGET_SLOW -> backups.target().slowDown(move.number(0));
            case TARGET_FLAKY -> backups.target().failSome(move.number(0));
            case TARGET_UP -> backups.target().heal();
            case CHECK_BACKUP -> checkBackup();
            case IMAGE_ALL -> {
                if (hasSoundDisks(world)) {
                    images.put(move.number(0), world.copySite(++sites));
                }
            }
            case BOOT_IMAGES -> {
                World image = images.get(move.number(0));
                if (image != null) {
                    enter(image.copySite(++sites), Item.OLD_IMAGES, move.number(1));
                }
            }
            case LOSE_ALL -> lose(current);
            case VISIT -> current = intact.isEmpty() ? current : intact.get(move.number(0) % intact.size());
            case RESTORE_BACKUP ->
                operator.restore(move.number(0), Duration.ofMillis(move.number(1)))
                        .ifPresent(setup -> found(setup, Item.OPERATOR_RESTORE));
            case START_EMPTY -> found(move.number(0) == 1 ? operator::startEmpty : _ -> {}, Item.EMPTY_START);
            case DROP_TIMELINE -> operator.drop(move.number(0));
            default -> throw new IllegalArgumentException(move.kind() + " does not involve the target");
        }
    }

    private static boolean hasSoundDisks(World world) {
        return world.members().size() == world.founders().size()
                && world.members().stream()
                        .allMatch(member -> !member.data().isSpoiled()
                                && member.data().record().repairedIn() == null
                                && member.data().record().isBound()
                                && member.history().keepsQuorum());
    }

    private void found(Consumer<World> setup, Item item) {
        World site = current.world().newSite(++sites);
        setup.accept(site);
        site.members().forEach(member -> {
            var _ = member.history();
        });
        enter(site, item, 0);
    }

    private void enter(World site, Item item, int absent) {
        site.coverage().count(item);
        current = new Site(site, current.operator().at(site));
        all.add(current);
        intact.add(current);
        List.copyOf(site.members()).stream().skip(absent).forEach(SimulatedMember::start);
    }

    private void lose(Site site) {
        if (intact.remove(site)) {
            site.world().coverage().count(Item.TOTAL_LOSS);
        }
        // Other moves may have started the members of a lost site again.
        site.world().members().stream()
                .filter(member -> !member.hasLeft() || member.isUp())
                .forEach(SimulatedMember::switchOff);
    }

    /// Makes [#recover] end with a [ClockTrial].
    void planWrongClocks(int boots) {
        wrongBoots = boots;
    }

    void checkBackup() {
        checks().forEach(BackupChecks::checkDefault);
    }

    private List<BackupChecks> checks() {
        return current.world().backups().stream()
                .flatMap(backups -> backups.targets().stream())
                .map(target -> new BackupChecks(current.world(), target))
                .toList();
    }

    /// Ends a schedule: the present site must recover and back up, without the others.
    ///
    /// @return false if that site is lost
    boolean recover() {
        World world = current.world();
        all.stream().filter(site -> !site.equals(current)).forEach(this::lose);
        checkBackup();
        if (intact.isEmpty()) {
            return false;
        }
        SimulatedHistory kept = new Recovery(world, current.operator()).run();
        checks().forEach(checks -> checks.checkCluster(kept));
        world.backups().filter(_ -> wrongBoots > 0).ifPresent(backups -> new ClockTrial(world, backups, kept)
                .run(wrongBoots));
        return true;
    }
}
