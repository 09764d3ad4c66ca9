/// The identity of a cluster and its members, and the requests that a new member sends to a running cluster.
@NullMarked
package io.muster.member.cluster;

import org.jspecify.annotations.NullMarked;
