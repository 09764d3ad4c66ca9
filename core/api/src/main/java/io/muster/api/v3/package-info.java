/// The services of the v3 API, independent of gRPC and the JSON gateway. `V3Api` creates them.
@NullMarked
package io.muster.api.v3;

import org.jspecify.annotations.NullMarked;
