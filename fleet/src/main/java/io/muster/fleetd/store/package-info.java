/// What only daemons do with the keyspace: they follow its changes, hold the lease, and clean up.
@NullMarked
package io.muster.fleetd.store;

import org.jspecify.annotations.NullMarked;
