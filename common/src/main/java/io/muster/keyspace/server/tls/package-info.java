/// PEM files and the system's CA certificates. The rest of this package is in `keyspace-server`.
@NullMarked
package io.muster.keyspace.server.tls;

import org.jspecify.annotations.NullMarked;
