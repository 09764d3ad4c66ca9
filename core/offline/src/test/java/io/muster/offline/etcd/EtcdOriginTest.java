package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.access.Access;
import io.muster.offline.etcd.EtcdOrigin.Exposure;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdOriginTest {
    private static final Access V2_AUTH = Access.of(true, List.of(), List.of());

    @Test
    void warnsOnlyIfV3ClientsNeededNoCredentialsBefore() {
        var open = new EtcdOrigin(304, Exposure.NONE, "88 KiB of v3 data", true);
        var withV3Auth = new EtcdOrigin(304, Exposure.V3_AUTH, open.v3(), true);
        var withoutV3 = new EtcdOrigin(304, Exposure.NONE, "", true);

        assertTrue(open.v3LoginWarning(V2_AUTH).orElseThrow().contains("v2's root user"));
        assertTrue(open.v3LoginWarning(Access.NONE).isEmpty());
        assertTrue(withV3Auth.v3LoginWarning(V2_AUTH).isEmpty());
        assertTrue(withoutV3.v3LoginWarning(V2_AUTH).isEmpty());
    }
}
