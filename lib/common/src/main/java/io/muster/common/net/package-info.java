/// Dialing, deadlines and DNS SRV queries.
@NullMarked
package io.muster.common.net;

import org.jspecify.annotations.NullMarked;
