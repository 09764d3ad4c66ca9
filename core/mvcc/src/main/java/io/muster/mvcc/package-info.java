/// The v3 store. `MvccStore` applies commands of the Raft log to a `Backend`, identically on every member, and an
/// `MvccView` reads the result. Time is an input, and only the package `disk` does I/O.
@NullMarked
package io.muster.mvcc;

import org.jspecify.annotations.NullMarked;
