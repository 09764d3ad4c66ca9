/// The requests with which a server joins or leaves a running cluster.
@NullMarked
package io.muster.keyspace.server.join;

import org.jspecify.annotations.NullMarked;
