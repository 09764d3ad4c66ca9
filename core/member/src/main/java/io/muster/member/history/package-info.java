/// Keeps apart logs whose terms and indexes repeat, as after a restore or a second bootstrap (`HistoryGate`), and
/// fences one side of a cluster that a forced start has split (`SplitWatch`).
@NullMarked
package io.muster.member.history;

import org.jspecify.annotations.NullMarked;
