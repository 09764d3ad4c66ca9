/// The HTTP API, by which people and fleetctl speak to the cluster.
@NullMarked
package io.muster.fleetd.api;

import org.jspecify.annotations.NullMarked;
