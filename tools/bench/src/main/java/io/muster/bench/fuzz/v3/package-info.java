/// The v3 half of `./muster fuzz`. Two new servers get the same requests, so their revisions must be equal too.
@NullMarked
package io.muster.bench.fuzz.v3;

import org.jspecify.annotations.NullMarked;
