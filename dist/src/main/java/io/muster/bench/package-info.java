/// A build tool for the CDS archives. It is not shipped.
@NullMarked
package io.muster.bench;

import org.jspecify.annotations.NullMarked;
