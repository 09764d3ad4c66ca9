/// Command lines as programs written in Go take them.
@NullMarked
package io.muster.etcdctl.line;

import org.jspecify.annotations.NullMarked;
