/// The tests of servers under overload. They know a server only by its port.
@NullMarked
package io.muster.bench.overload;

import org.jspecify.annotations.NullMarked;
