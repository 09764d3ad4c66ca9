/// Writes text, JSON and binary formats into byte arrays, without I/O.
@NullMarked
package io.muster.common.bytes;

import org.jspecify.annotations.NullMarked;
