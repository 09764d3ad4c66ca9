/// A build tool for the CDS archives. It is not shipped.
@NullMarked
package io.muster.dist.cds;

import org.jspecify.annotations.NullMarked;
