/// The values that all parts of the v3 store and its services share.
@NullMarked
package io.muster.mvcc.api;

import org.jspecify.annotations.NullMarked;
