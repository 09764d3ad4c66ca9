/// Keys and their history: the layout in the tables, ranges, transactions and compaction.
@NullMarked
package io.muster.mvcc.kv;

import org.jspecify.annotations.NullMarked;
