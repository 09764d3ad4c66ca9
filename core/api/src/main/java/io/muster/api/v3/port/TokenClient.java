package io.muster.api.v3.port;

import io.muster.api.clients.Caller;
import io.muster.api.v3.call.V3Client;
import io.muster.mvcc.api.ResponseMemory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/// The client of an HTTP route outside v3 that has sent a v3 token. It is only identified, and makes no call.
///
/// @param user gets the token's user, also if that is denied
record TokenClient(String token, Caller caller, AtomicReference<String> user) implements V3Client {
    @Override
    public void identified(String name) {
        user.set(name);
    }

    @Override
    public boolean viaGateway() {
        return true;
    }

    @Override
    public boolean requiresLeader() {
        return false;
    }

    @Override
    public ResponseMemory memory() {
        return ResponseMemory.UNLIMITED;
    }

    @Override
    public CompletionStage<Void> ended() {
        return CompletableFuture.allOf();
    }
}
