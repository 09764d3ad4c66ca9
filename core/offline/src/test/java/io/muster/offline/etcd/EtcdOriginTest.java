package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.access.Access;
import io.muster.offline.etcd.EtcdOrigin.Exposure;
import io.muster.storage.DataSettings;
import io.muster.storage.Retention;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdOriginTest {
    private static final Access V2_AUTH = Access.of(true, List.of(), List.of());

    @Test
    void warnsOnlyIfV3ClientsNeededNoCredentialsBefore() {
        var open = new EtcdOrigin(304, Exposure.NONE, "88 KiB of v3 data", true, false);
        var withV3Auth = new EtcdOrigin(304, Exposure.V3_AUTH, open.v3(), true, false);
        var withoutV3 = new EtcdOrigin(304, Exposure.NONE, "", true, false);

        assertTrue(open.v3LoginWarning(V2_AUTH).orElseThrow().contains("v2's root user"));
        assertTrue(open.v3LoginWarning(Access.NONE).isEmpty());
        assertTrue(withV3Auth.v3LoginWarning(V2_AUTH).isEmpty());
        assertTrue(withoutV3.v3LoginWarning(V2_AUTH).isEmpty());
    }

    @Test
    void jsonLogOfEtcdSurvivesARestoreInATextThatRelease040Reads(@TempDir Path directory) throws IOException {
        OldData.unpack(OldData.OF_ETCD_36, directory);
        Path data = directory.resolve("m");
        EtcdOrigin ofDirectory = EtcdOrigin.of(new DataSettings(data, null, Retention.DEFAULT, 0))
                .orElseThrow();
        try (BoltFile snapshot = BoltFile.open(data.resolve("member/snap/db"))) {
            for (EtcdOrigin origin : List.of(ofDirectory, EtcdOrigin.ofSnapshot(snapshot))) {
                assertTrue(origin.jsonLog());
                assertTrue(origin.toText().startsWith("format=2\nversion=0306\nexposure="), origin.toText());
                assertEquals(Optional.of(origin), EtcdOrigin.parse(origin.toText()));
            }
        }
    }
}
