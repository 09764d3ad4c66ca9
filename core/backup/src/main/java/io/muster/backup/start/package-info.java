/// What a starting server does with its backup target: it reads the state, records that a history is superseded,
/// and restores a member. Only [BoundedTarget] has threads and timeouts, so the simulator runs the rest.
@NullMarked
package io.muster.backup.start;

import org.jspecify.annotations.NullMarked;
