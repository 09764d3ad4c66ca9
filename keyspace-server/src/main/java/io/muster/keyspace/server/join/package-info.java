/// A new member's side of `--join`: it finds the running cluster, and has itself added.
@NullMarked
package io.muster.keyspace.server.join;

import org.jspecify.annotations.NullMarked;
