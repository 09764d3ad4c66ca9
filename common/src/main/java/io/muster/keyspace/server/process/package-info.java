/// Flag syntax and failure descriptions that all programs share. The rest of this package is in `keyspace-server`.
@NullMarked
package io.muster.keyspace.server.process;

import org.jspecify.annotations.NullMarked;
