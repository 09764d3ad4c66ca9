/// Leases and the keys that are attached to them.
@NullMarked
package io.muster.mvcc.lease;

import org.jspecify.annotations.NullMarked;
