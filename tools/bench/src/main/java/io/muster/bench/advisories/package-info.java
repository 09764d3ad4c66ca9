/// The known advisories about bundled libraries: the bill of materials compared with a public list.
@NullMarked
package io.muster.bench.advisories;

import org.jspecify.annotations.NullMarked;
