/// Finds who wants an event, and reads the wanted events of the history in parts.
@NullMarked
package io.muster.mvcc.events;

import org.jspecify.annotations.NullMarked;
