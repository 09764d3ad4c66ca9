/// The HTTP client of members, agents and discovery servers.
///
/// A single client treats time limits, names with several addresses, proxies and lost connections in the same
/// way everywhere. It hides Jetty's client, which does the work.
@NullMarked
package io.muster.http.client;

import org.jspecify.annotations.NullMarked;
