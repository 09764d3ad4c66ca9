package io.muster.keyspace.server.v04;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import org.junit.jupiter.api.Test;

class MachineAdminApiTest {
    @Test
    void onlyAMissingConfigurationMeansTheDefaults() {
        assertEquals(
                200,
                MachineAdminApi.config(new Failure(ErrorCode.KEY_NOT_FOUND, "/_etcd", 0))
                        .status());
        assertEquals(
                500,
                MachineAdminApi.config(new Failure(ErrorCode.RAFT_INTERNAL, "timed out", 0))
                        .status());
    }
}
