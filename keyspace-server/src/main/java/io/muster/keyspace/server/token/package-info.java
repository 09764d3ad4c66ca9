/// What a running member does at its discovery token.
///
/// [AddressPublisher] reads the token, lets [TokenPlan] decide, and writes. [RemoteToken] is the real service.
@NullMarked
package io.muster.keyspace.server.token;

import org.jspecify.annotations.NullMarked;
