/// Reads a continuous backup: selects a snapshot, and applies the log entries after it as a member would.
@NullMarked
package io.muster.backup.restore;

import org.jspecify.annotations.NullMarked;
