/// How the timelines of a backup descend from each other, and so which of them has which client writes.
@NullMarked
package io.muster.backup.lineage;

import org.jspecify.annotations.NullMarked;
