/// The rules for admitting a request, shared by every port and independent of its transport.
///
/// A port serves only what is in its `RouteTable`. Each `Route` declares its `Audience` and the `Body` that it
/// accepts. `Nesting` bounds the depth of paths and JSON. Whatever a request holds (a watch, its body, its
/// response) counts against a `Budget`, usually through a `Reservation`. v3 requests wait for theirs in
/// `RequestStages`. `ProgressCheck` finds clients that missed their deadline.
@NullMarked
package io.muster.common.admission;

import org.jspecify.annotations.NullMarked;
