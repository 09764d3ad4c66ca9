package io.muster.mvcc.events;

import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchCreateRequest.FilterType;
import io.muster.mvcc.api.KeyRange;

/// What decides the events of a watch and their form. Watches with equal interests share them.
public record Interest(KeyRange range, boolean noPut, boolean noDelete, boolean prevKv, boolean fragment) {
    public static Interest of(KeyRange range, WatchCreateRequest request) {
        return new Interest(
                range,
                request.getFiltersList().contains(FilterType.NOPUT),
                request.getFiltersList().contains(FilterType.NODELETE),
                request.getPrevKv(),
                request.getFragment());
    }

    /// Whether the filters let a deletion, or a put, pass.
    boolean passes(boolean deletion) {
        return deletion ? !noDelete : !noPut;
    }

    /// Orders the interests of one range.
    int options() {
        return (noPut ? 8 : 0) | (noDelete ? 4 : 0) | (prevKv ? 2 : 0) | (fragment ? 1 : 0);
    }
}
