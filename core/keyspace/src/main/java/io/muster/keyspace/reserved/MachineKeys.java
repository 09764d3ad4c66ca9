package io.muster.keyspace.reserved;

import io.muster.keyspace.Key;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.store.Survey;
import java.util.List;
import java.util.stream.Stream;

/// The v2 directories through which fleet and locksmith control the machines.
public final class MachineKeys {
    /// The default key prefix of fleet.
    public static final Key FLEET = Key.of("/_coreos.com/fleet");

    /// What a new cluster reserves.
    public static final List<Key> DEFAULTS = List.of(FLEET, RebootLock.ALL);

    private static final int LOOKED_MAX = 2000;
    private static final int PREFIXES_MAX = 8;

    private MachineKeys() {}

    /// The key prefixes of fleet that are in use. One other than the default is recognized by the key that fleet's
    /// engine writes. The search is bounded, so it can miss one in a large tree.
    public static List<Key> ofFleet(Survey survey) {
        Stream<Key> others = survey.upperDirectories(LOOKED_MAX).stream()
                .filter(prefix -> survey.find(prefix.child("engine/version")).isPresent()
                        && survey.find(prefix.child("machines")).isPresent())
                // Any client may have chosen the name, and it appears in messages.
                .filter(prefix -> prefix.path().matches("[\\w./-]{1,200}"))
                .limit(PREFIXES_MAX);
        return Stream.concat(survey.find(FLEET).stream().map(_ -> FLEET), others)
                .distinct()
                .toList();
    }

    /// A key whose writer can run a unit.
    public static Key unitIn(Key prefix) {
        return prefix.child("job/any.service/object");
    }
}
