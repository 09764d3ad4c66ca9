/// The client port of a member: the v2 HTTP APIs.
///
/// `/v2/keys` uses Jetty's own handler API, because every request pays its cost; the other APIs are Javalin
/// routes. Requests become commands and reads of `io.muster.keyspace`, and outcomes become bytes through its
/// `wire` package. The rules for the form of a request are here; those for keys are in the store.
@NullMarked
package io.muster.api.v2;

import org.jspecify.annotations.NullMarked;
