package io.muster.backup.format;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.consensus.Operation;
import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClientChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientWriteTest {
    @Test
    void onlyAnOperatorsChangeOfClientsCounts() {
        assertFalse(counts(new ClientChange.ReserveInitially(List.of("/fleet"))));
        assertTrue(counts(new ClientChange.Reserve(List.of("/fleet"), false)));
        assertTrue(counts(new ClientChange.SetLimit("app", 10)));
    }

    private static boolean counts(ClientChange change) {
        return ClientWrite.isIn(Operation.Batch.of(1, 1, List.of(new Command.ChangeClients(change))));
    }
}
