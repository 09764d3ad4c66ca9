/// Request limits for the names of users and certificates: their enforcement, and the messages that set them.
@NullMarked
package io.muster.traffic.limit;

import org.jspecify.annotations.NullMarked;
