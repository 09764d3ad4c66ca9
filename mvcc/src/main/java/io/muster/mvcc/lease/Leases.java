package io.muster.mvcc.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.log.LeaseCommand;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.TableReader;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/// The leases in [Table#LEASES].
public final class Leases {
    private Leases() {}

    public static boolean exists(TableReader tables, long id) {
        throw new UnsupportedOperationException();
    }

    /// The keys of a lease, ascending.
    public static List<ByteString> keys(TableReader tables, long id) {
        throw new UnsupportedOperationException();
    }

    public static void attach(Overlay tables, long id, ByteString key) {
        throw new UnsupportedOperationException();
    }

    public static void detach(Overlay tables, long id, ByteString key) {
        throw new UnsupportedOperationException();
    }

    /// Applies a command.
    ///
    /// @param deleteKeys deletes existing keys at one new revision, and detaches them
    /// @return a response without a header
    public static Result<Message> apply(
            LeaseCommand command, Instant time, Overlay tables, Consumer<List<ByteString>> deleteKeys) {
        throw new UnsupportedOperationException();
    }
}
