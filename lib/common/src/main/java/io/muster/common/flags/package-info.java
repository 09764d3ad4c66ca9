/// Parsers for command lines, booleans and durations. They are on the startup path of `etcdctl`, so they use no
/// regular expressions, lambdas or `BigDecimal`.
@NullMarked
package io.muster.common.flags;

import org.jspecify.annotations.NullMarked;
