package io.muster.member.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WriteBatchTest {
    @Test
    void patienceBeginsWithTheFirstCommandNotWhenTheServerFellIdle() {
        WriteBatch batch = new WriteBatch(1, 100);

        CompletableFuture<?> answer = batch.add(new Command.Delete(Key.of("/a"), false, false), 1, 3600);

        assertEquals(3600, batch.bornNanos());
        assertFalse(answer.isDone());
    }
}
