/// The benchmark `./muster bench v3`.
@NullMarked
package io.muster.bench.v3;

import org.jspecify.annotations.NullMarked;
