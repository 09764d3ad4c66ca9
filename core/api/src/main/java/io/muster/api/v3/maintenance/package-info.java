/// The Maintenance service, gRPC's health service and the metrics of the v3 store.
@NullMarked
package io.muster.api.v3.maintenance;

import org.jspecify.annotations.NullMarked;
