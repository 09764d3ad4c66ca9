/// Lets a thread run the few tasks that it has given an idle event loop, instead of waking that loop's thread.
///
/// A wake-up costs more than a small request's work in the next stage, which then also starts on a cold CPU cache.
/// `LoopOwner` makes sure that one thread at a time runs a loop's tasks. `Borrower` decides when that is another
/// thread than the loop's own.
@NullMarked
package io.muster.common.thread;

import org.jspecify.annotations.NullMarked;
