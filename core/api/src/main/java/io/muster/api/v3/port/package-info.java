/// The v3 API on a client port: gRPC, and what it shares with the JSON gateway (budgets, metrics, stopping).
///
/// `V3Port` exists on every member, and loads the other classes when the first v3 client arrives.
@NullMarked
package io.muster.api.v3.port;

import org.jspecify.annotations.NullMarked;
