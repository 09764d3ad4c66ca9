/// The demo, and the processes and clusters for tests and benchmarks of the image. This module runs the shipped
/// image as a user does. It knows the programs' names in `bin/` and their HTTP interfaces, and imports nothing
/// of the servers.
@NullMarked
package io.muster.bench;

import org.jspecify.annotations.NullMarked;
