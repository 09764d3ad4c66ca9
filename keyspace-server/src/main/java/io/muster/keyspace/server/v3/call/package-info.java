/// What the v3 services share with each other and with their transports.
@NullMarked
package io.muster.keyspace.server.v3.call;

import org.jspecify.annotations.NullMarked;
