/// Checks what v3 clients have observed, for the simulator and the chaos harness. Revisions give the order of all
/// writes, so no search is needed: each response is compared with a naive model at its revision. No code of the store
/// is used.
@NullMarked
package io.muster.mvcc.check;

import org.jspecify.annotations.NullMarked;
