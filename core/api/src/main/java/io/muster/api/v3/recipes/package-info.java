/// The Lock and Election services. Like the `concurrency` package of etcd's Go client, and on the same keys, they are
/// built from transactions, watches and leases, with the caller's permissions.
@NullMarked
package io.muster.api.v3.recipes;

import org.jspecify.annotations.NullMarked;
