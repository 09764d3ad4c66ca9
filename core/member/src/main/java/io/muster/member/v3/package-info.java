/// A member's v3 store: its files, log entries, snapshots and background jobs. The v3 services see it as a `V3Log`.
@NullMarked
package io.muster.member.v3;

import org.jspecify.annotations.NullMarked;
