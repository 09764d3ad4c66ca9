package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Permissions;
import io.muster.keyspace.access.Role;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenV2Test {
    @ParameterizedTest
    @CsvSource({
        "/*, /app/*, write v2 keys",
        "/*, /coreos.com/updateengine/rebootlock/*, read all v2 keys",
        "/public/*, /coreos.com/updateengine/rebootlock/*, ''"
    })
    void guestsAreReportedForWhatTheyMayDo(String read, String write, String reported) {
        Role guest = new Role(Role.GUEST, new Permissions(List.of(read), List.of(write)));
        var open = new OpenV2(Access.of(true, List.of(), List.of(guest)), true, false, true, false, true, true);

        assertEquals(
                reported,
                open.warning()
                        .map(found -> found.problem().replaceFirst(".*every client ", ""))
                        .orElse(""));
    }

    @Test
    void rootWithoutAPasswordIsNotAskedForOne() {
        String remedy = new OpenV2(Access.NONE, true, false, true, true, true, false)
                .warning()
                .orElseThrow()
                .remedy();

        assertTrue(remedy.contains("ETCDCTL_API=2 etcdctl auth enable") && !remedy.contains("-u"), remedy);
    }
}
