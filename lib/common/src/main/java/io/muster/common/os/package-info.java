/// The operating system: the C library, signals, standard output and descriptions of failures.
@NullMarked
package io.muster.common.os;

import org.jspecify.annotations.NullMarked;
