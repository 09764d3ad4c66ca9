/// What the v3 services share with each other and with their transports.
@NullMarked
package io.muster.api.v3.call;

import org.jspecify.annotations.NullMarked;
