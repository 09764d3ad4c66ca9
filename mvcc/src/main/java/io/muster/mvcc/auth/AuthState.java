package io.muster.mvcc.auth;

import com.google.protobuf.Message;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.TableReader;
import org.jspecify.annotations.Nullable;

/// Users, roles and whether auth is enabled. Immutable.
public final class AuthState {
    /// The effect of an auth command.
    ///
    /// @param result a response without a header
    public record Change(AuthState state, Result<Message> result) {}

    public static AuthState load(TableReader tables) {
        return new AuthState();
    }

    public boolean enabled() {
        return false;
    }

    /// Why the command's identity may not run it, nested transactions and the keys of leases included; null if it may.
    public @Nullable V3Error check(V3Command command, TableReader tables) {
        return null;
    }

    /// Why the identity may not read all keys of a range; null if it may.
    public @Nullable V3Error checkRead(Identity identity, KeyRange range) {
        return null;
    }

    /// Applies a command that passed [#check].
    public Change apply(AuthCommand command, Overlay tables) {
        throw new UnsupportedOperationException();
    }
}
