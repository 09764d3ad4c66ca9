/// The v2 client: endpoints, requests and failover.
@NullMarked
package io.muster.client;

import org.jspecify.annotations.NullMarked;
