package io.muster.mvcc.auth;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.StoredToken;
import io.muster.mvcc.api.KeyRange;
import java.util.Comparator;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/// The simple tokens. Immutable.
record TokenTable(PMap<ByteString, StoredToken> byDigest, PSortedSet<StoredToken> byExpiry) {
    static final TokenTable EMPTY = new TokenTable(
            HashTreePMap.empty(),
            TreePSet.empty(Comparator.comparingLong(StoredToken::getExpires)
                    .thenComparing(StoredToken::getDigest, KeyRange.ORDER)));

    TokenTable plus(StoredToken token) {
        return new TokenTable(
                byDigest.plus(token.getDigest(), token),
                minus(token.getDigest()).byExpiry.plus(token));
    }

    TokenTable minus(ByteString digest) {
        StoredToken old = byDigest.get(digest);
        return old == null ? this : new TokenTable(byDigest.minus(digest), byExpiry.minus(old));
    }
}
