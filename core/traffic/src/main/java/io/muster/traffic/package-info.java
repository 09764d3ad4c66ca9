/// Who uses a server. The client ports report each request with its [io.muster.traffic.Sender].
@NullMarked
package io.muster.traffic;

import org.jspecify.annotations.NullMarked;
