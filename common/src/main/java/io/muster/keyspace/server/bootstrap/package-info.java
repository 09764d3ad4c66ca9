/// DNS SRV lookups. The rest of this package is in `keyspace-server`.
@NullMarked
package io.muster.keyspace.server.bootstrap;

import org.jspecify.annotations.NullMarked;
