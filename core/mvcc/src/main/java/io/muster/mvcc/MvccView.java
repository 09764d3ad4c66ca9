package io.muster.mvcc;

import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.KeptChange;
import io.muster.mvcc.kv.RangeChunks;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// The store after one log entry. Its methods may read from disk. A response's header has only the revision.
public interface MvccView extends AutoCloseable {
    MvccState state();

    /// The tables, for reading leases and for dumps. They are closed with this view.
    Backend.View tables();

    /// Reads a range, if the identity may.
    ///
    /// @param memory is asked for the bytes of the response as it grows
    Result<RangeResponse> range(RangeRequest request, Identity identity, ResponseMemory memory);

    /// Runs a transaction without puts and deletes, if the identity may.
    Result<TxnResponse> read(TxnRequest request, Identity identity, ResponseMemory memory);

    /// Like [#range], for a response of any size. This view must stay open until it is sent.
    Result<Outline<RangeResponse>> outline(RangeRequest request, Identity identity);

    /// Like [#read], for a response of any size. This view must stay open until it is sent.
    Result<Outline<TxnResponse>> outline(TxnRequest request, Identity identity);

    /// The responses of `RangeStream`, if the identity may read them. This view must stay open until they are sent.
    Result<RangeChunks> chunks(RangeRequest request, Identity identity);

    /// Completes a response of [Applied#incomplete]. This view must be the one right after that entry, and stay open
    /// until the response is sent.
    <A extends Message> Outline<A> complete(V3Command command, A response);

    /// Replaces this view with one that reports its work, see [io.muster.mvcc.backend.MeteredView].
    MvccView metered(IntConsumer work);

    /// Replaces this view with one for [#events] alone, without the compactions whose purge has not begun.
    MvccView unpurged();

    /// The reads of the console, with the permissions of an identity.
    Inspector inspect(Identity identity);

    /// The events of all keys from a change on. Permissions are not checked.
    ///
    /// @param revision not below the compaction revision
    /// @param sub the position among the changes of that revision
    EventCursor events(long revision, int sub);

    /// The hash of the history up to a revision; 0 for the newest.
    Result<HashKVResponse> hashKv(long revision);

    /// Visits the changes that compaction has kept, in order. They do not depend on what is purged.
    void history(Consumer<KeptChange> visitor);

    /// The hash of keys, leases, users and alarms.
    int hash();

    @Override
    void close();
}
