/// The benchmark of many watches on one server. The clients are a crowd in a process of its own. This package
/// knows servers only by the v2 API and by the system's statistics of their process.
@NullMarked
package io.muster.bench.watch;

import org.jspecify.annotations.NullMarked;
