/// DNS queries for record types that the system's resolver does not return.
@NullMarked
package io.muster.dns;

import org.jspecify.annotations.NullMarked;
