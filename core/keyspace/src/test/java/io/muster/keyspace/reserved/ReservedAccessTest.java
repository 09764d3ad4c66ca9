package io.muster.keyspace.reserved;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.Key;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Permissions;
import io.muster.keyspace.access.Role;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ReservedAccessTest {
    private static final Key UNIT = MachineKeys.unitIn(MachineKeys.FLEET);

    @Test
    void noDefaultOfTheGuestRoleOpensReservedKeys() {
        for (String pattern : List.of("/*", "*")) {
            assertEquals(Optional.of(MachineKeys.FLEET), guest(pattern).barsWrite(UNIT, false), pattern);
            assertEquals(Optional.of(MachineKeys.FLEET), guest(pattern).barsRead(UNIT, false), pattern);
        }
        assertEquals(Optional.empty(), guest(MachineKeys.FLEET + "/*").barsWrite(UNIT, false));
    }

    private static ReservedAccess guest(String pattern) {
        var role = new Role(Role.GUEST, new Permissions(List.of(pattern), List.of(pattern)));
        var access = new Access(true, TreePMap.empty(), TreePMap.singleton(Role.GUEST, role));
        return new ReservedAccess(MachineKeys.DEFAULTS, access, Optional.empty());
    }
}
