package io.muster.keyspace.server;

import io.muster.keyspace.Key;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.reserved.MachineKeys;
import io.muster.keyspace.store.Survey;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.MemberStores;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The warning of a member with a secret while every application can reach fleet's or locksmith's keys.
record OpenMachineKeys(MemberStores member, BooleanSupplier servesV2) implements Supplier<List<Problem>> {
    private static final String CHECK = "reserved-keys";
    private static final String CLOSE = "run etcdctl reserved close";

    @Override
    public List<Problem> get() {
        if (!member.hasCaughtUp() || !servesV2.getAsBoolean()) {
            return List.of();
        }
        Survey survey = member.survey();
        List<String> actions = new ArrayList<>();
        Set<String> remedies = new LinkedHashSet<>();
        for (Key prefix : MachineKeys.ofFleet(survey)) {
            Key unit = MachineKeys.unitIn(prefix);
            boolean granted = isReserved(prefix) && member.access().grants(Optional.empty(), unit.path(), true, false);
            if (granted || isOpen(prefix, unit, true)) {
                actions.add("write fleet's keys in " + prefix + ", and so run a unit as root on every machine");
                remedies.add(granted ? "revoke the permission for " + prefix + " from the v2 role guest" : CLOSE);
            } else if (isOpen(prefix, unit, false)) {
                actions.add("read fleet's units and logs in " + prefix);
                remedies.add(CLOSE);
            }
        }
        // Once the lock is reserved, a permission of the guest role is deliberate.
        if (survey.find(RebootLock.ALL).isPresent()
                && isOpen(RebootLock.ALL, RebootLock.ALL.child("semaphore"), true)) {
            actions.add("write locksmith's keys in " + RebootLock.ALL + ", and so let all machines reboot at once");
            remedies.add(CLOSE);
        }
        // The report shows one condition per check.
        return actions.isEmpty()
                ? List.of()
                : List.of(new Problem(
                        false,
                        CHECK,
                        "",
                        "every application certificate can " + String.join("; it can ", actions),
                        String.join(", and ", remedies)));
    }

    // Any client can choose to be a guest.
    private boolean isOpen(Key directory, Key sample, boolean writes) {
        Access access = member.access();
        return !isReserved(directory) && (!access.enabled() || access.allowsGuest(sample.path(), writes));
    }

    // What an initial member only presumes does not bind the others, which may run an earlier release.
    private boolean isReserved(Key directory) {
        return member.cluster().clients().reserved().directories().stream()
                .map(Key::of)
                .anyMatch(directory::isAtOrBelow);
    }
}
