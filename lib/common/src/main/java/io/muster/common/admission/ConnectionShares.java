package io.muster.common.admission;

import java.util.IdentityHashMap;

/// What one client connection holds of the budgets that all connections share. Thread-safe.
///
/// An HTTP/2 connection carries any number of requests, so it could take a whole budget. Through its share, it must
/// leave free a third of what its other requests hold. A connection therefore gets three quarters of a budget at most,
/// and less beside other busy connections. A connection that holds little finds room, however many are busy.
@FunctionalInterface
public interface ConnectionShares {
    /// For a connection with one request at a time, which may need a whole budget.
    ConnectionShares NONE = budget -> budget;

    /// The shares of a new HTTP/2 connection.
    static ConnectionShares create() {
        IdentityHashMap<Budget, Budget> shares = new IdentityHashMap<>(8);
        return budget -> {
            synchronized (shares) {
                return shares.computeIfAbsent(budget, Budget::newShare);
            }
        };
    }

    /// The budget as this connection may use it. Units must leave through the share that they entered.
    Budget of(Budget budget);
}
