package io.muster.keyspace.server.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Something that is done to a simulated cluster. One that makes no sense at its time is left out, so each
/// part of a schedule is a schedule.
///
/// @param millis the time since the beginning of the world
/// @param numbers what the kind's text says, in its order
record Move(long millis, Kind kind, List<Integer> numbers) {
    /// As a move's first member: the one that leads at that time.
    static final int LEADER = 0;

    /// The kinds of moves, with their numbers in words.
    enum Kind {
        WRITE("member %d is asked to write to key %d: command %d, living %d ms"),
        READ("member %d is asked for key %d"),
        USER("member %d is asked to add user %d"),
        BACKUP("member %d is asked for all it has"),
        CALL("member %d gets v3 request %d"),
        WATCH("member %d gets v3 watcher %d"),
        BURST("member %d is asked to append %d entries"),
        EXPECT_WRITE("a connected quorum of intact voters must commit a write"),
        STOP_RELEASED("member %d observes, and the released set of voters number %d stops"),
        LEAVE("member %d observes, and member %d leaves if it is released"),
        REBOOT("the machines with the bits %d ask to reboot, in %d groups of %d slots (bits for locksmith: %d)"),
        SIGTERM("the pods with the bits %d get SIGTERM (for an upgrade: %d)"),
        TRY_RELEASE("after all faults, voter number %d must be released, while a follower lags by %d ms"),
        PRODUCTION_SIZES("members have the sizes of production, and a snapshot count of %d"),
        KILL("member %d is killed"),
        POWER("member %d loses its power"),
        BLACKOUT("all members lose their power"),
        STOP("member %d is stopped"),
        START("member %d is started"),
        EMPTY("member %d gets an empty disk"),
        WIPE("member %d gets an empty disk, whatever that costs"),
        SAVE("member %d saves its state as file %d"),
        RESTORE("member %d is restored from file %d"),
        FORCE_NEW_CLUSTER("member %d is started with --force-new-cluster"),
        DRILL("a copy of the disk of member %d is forced elsewhere, and grows to %d members with the options %d"),
        CONFIRM_NEW("member %d is told that member %d has never run"),
        VERSION("member %d gets --max-cluster-version=%d for its next start"),
        THROTTLE("each link to member %d carries %d bytes a second"),
        NARROW("each link carries %d bytes a second"),
        LARGE("member %d is asked to write %d bytes"),
        ROT("the disk of member %d spoils a byte"),
        ROT_END("a bit flips in the last batch of member %d"),
        LOSE_SECTOR("the disk of member %d loses a sector"),
        ROT_V3("the v3 store of member %d gets damage of extent %d"),
        KILL_AT_FORCE("member %d is to be killed at force %d from now"),
        FAIL_AT_FORCE("the disk of member %d is to fail at force %d from now"),
        SLOW("each force of member %d takes %d ms longer"),
        STALL_V3("the v3 store of member %d stands still for %d ms"),
        TRY_SLOW_WAL("after all faults, %d voters, from number %d after the leader, take %d ms for each fsync"),
        TRY_STALLED_V3("after all faults, the v3 stores of %d voters, from number %d after the leader, stand still"),
        TRY_SLOW_ELECTION("after all faults, the leader hangs, and the other voters take %d ms for each fsync"),
        PAUSE("member %d stands still for %d ms"),
        HEAP("the heap of member %d has room for %d bytes of keys"),
        CLOCK("the clock of member %d is wrong by %d ms"),
        CUT("nothing gets from member %d to member %d"),
        ISOLATE("member %d and %d more are cut off from the others"),
        DELAY("all from member %d to member %d takes %d ms longer"),
        CLOSE_PORT("a firewall closes the peer port of member %d (silently: %d)"),
        BLOCK_DIALLING("a firewall blocks the connections that member %d opens (silently: %d)"),
        CLONE(
                "a copy of the disk of member %d starts elsewhere (disk image: %d, own peer URL: %d, where 2 moves there)"),
        MOVE("member %d is switched off, and takes or swaps for address %d"),
        HINTS("members get the present addresses as hints"),
        OLD_DISK("the disk that member %d had before its move starts again (at a new address: %d)"),
        HEAL("the network is whole"),
        ADD("member %d is asked to add another"),
        REMOVE("member %d is asked to remove member %d"),
        RETIRE("member %d is asked to remove member %d, which is switched off at the response"),
        MACHINES("machines run the start sequence (list, Muster's discovery service or an etcd: %d, secret: %d)"),
        SPARE("a new machine boots (with the name and address of the lost number %d)"),
        DESTROY("machine %d is lost"),
        CRASH_AT_STEP("machine %d is to lose its power after step %d from now of its start sequence"),
        READDRESS("machine %d is switched off and gets a new address"),
        SWAP_ADDRESSES("machine %d and machine %d are switched off and swap their addresses"),
        IMAGE("an image is taken of the disk of machine %d"),
        ROLL_BACK("machine %d is switched off and rolled back to its image"),
        BOOT_IMAGE("the image of machine %d boots on another machine"),
        READD("a script removes the member on machine %d, adds it again and restarts it"),
        HOOK("machine %d runs the termination hook, with a drain of %d ms"),
        REFUSE_TLS("the certificate of machine %d is refused"),
        DISCOVERY_DOWN("the discovery service is down"),
        DISCOVERY_BUSY("the discovery service refuses all requests with Retry-After: %d"),
        DISCOVERY_UP("the discovery service is up"),
        DISCOVERY_EMPTY("the discovery service loses its data"),
        DELETE_TOKEN("the service's administrator deletes the token, and its cluster may not recreate it"),
        REPEAT_TOKEN("a tool repeats the creation of the token under its ID"),
        DISCOVERY_BACKUP("the discovery service is backed up"),
        DISCOVERY_RESTORE("the discovery service is restored from its backup"),
        SEIZE_TOKEN("the discovery service loses its data, and another cluster takes the token"),
        RESTORE_AFTER("machines back up, and restore the backup after %d ms without a heartbeat"),
        LOSE_MEMBERS("all machines with data are lost, except %d, which are switched off"),
        LOSE_EMPTY("machine %d is lost, if it has no data"),
        STRAND("all members are cut off from the other machines (and the token: 1, the target: 2, both: 3): %d"),
        DOCTOR("doctor examines machine %d, and if it finds no problems, voter number %d is lost"),
        ROLL("as for doctor at machine %d, voter number %d is lost, and another once a new machine is ready"),
        SURGE(
                "as for doctor at machine %d, a group adds all new machines at once (hook: 1, elections: 2, spares: 4): %d"),
        FAIL_OVER("as for doctor at machine %d, copies of all disks boot elsewhere, and then the originals return"),
        OUST("as for doctor at machine %d, a copy of its disk takes its place and is deleted"),
        DISMISS("as for doctor at machine %d, an operator removes its member"),
        STRANGER("as for doctor at machine %d, it moves, and another cluster takes its address (foreign CA: %d)"),
        TARGET("members back up with a lag of %d ms and a retention of %d ms (write-once: 1, own directories: 2): %d"),
        TARGET_DOWN("the backup target is down"),
        TARGET_CUT("member %d cannot reach the backup target"),
        TARGET_SLOW("each request to the backup target takes up to %d ms"),
        TARGET_FLAKY("%d of 100 requests to the backup target fail"),
        TARGET_UP("the backup target is well"),
        CHECK_BACKUP("the default restore must have all writes, or refuse"),
        IMAGE_ALL("all disks are saved as image %d"),
        BOOT_IMAGES("image %d boots at a new site, without its first %d members"),
        LOSE_ALL("all machines of the site are lost"),
        VISIT("the next moves are for site number %d"),
        RESTORE_BACKUP("a new site is restored from the backup (timeline number: %d, ms before its end: %d)"),
        START_EMPTY("a new site starts empty (by choice: %d)"),
        DROP_TIMELINE("the operator drops timeline number %d"),
        TRY_CLOCKS("in the end, all members boot %d times with a wrong clock, and past moments are restored"),
        LAG("each task for v3 takes up to %d ms"),
        LATENCY("each message takes up to %d ms"),
        FORCE("each force takes up to %d ms");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        private int count() {
            return text.split("%d", -1).length - 1;
        }
    }

    static Move of(long millis, Kind kind, int... numbers) {
        return new Move(millis, kind, IntStream.of(numbers).boxed().toList());
    }

    Move {
        if (numbers.size() != kind.count()) {
            throw new IllegalArgumentException(kind.word() + " takes " + kind.count() + " numbers");
        }
    }

    int number(int position) {
        return numbers.get(position);
    }

    /// Whether its first number stands for the leader.
    boolean namesLeader() {
        return kind.text.matches("[^%]*(member|machine) %d.*") && number(0) == LEADER;
    }

    Move withFirst(int number) {
        List<Integer> changed = new ArrayList<>(numbers);
        changed.set(0, number);
        return new Move(millis, kind, changed);
    }

    Move later(long delayMillis) {
        return new Move(millis + delayMillis, kind, numbers);
    }

    /// What happens, in words.
    String text() {
        return kind.text.formatted(numbers.toArray());
    }

    /// Reads a line of a scenario.
    static Move parse(String line) {
        String[] words = line.strip().split(" +", -1);
        return new Move(
                Long.parseLong(words[0]),
                Kind.valueOf(words[1].toUpperCase(Locale.ROOT).replace('-', '_')),
                Arrays.stream(words).skip(2).map(Integer::valueOf).toList());
    }

    /// The line of a scenario.
    @Override
    public String toString() {
        return millis + " " + kind.word()
                + numbers.stream().map(number -> " " + number).collect(Collectors.joining());
    }
}
