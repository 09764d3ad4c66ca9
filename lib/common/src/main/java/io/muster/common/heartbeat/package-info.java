/// The heartbeat that a cluster keeps outside its machines, so that new machines can tell when it is lost.
///
/// Members and the discovery service share its format and its rules. Nothing here does I/O.
@NullMarked
package io.muster.common.heartbeat;

import org.jspecify.annotations.NullMarked;
