/// The sorted tables under the v3 store.
@NullMarked
package io.muster.mvcc.backend;

import org.jspecify.annotations.NullMarked;
