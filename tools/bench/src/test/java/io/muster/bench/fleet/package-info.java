/// How a fleet of many machines feels on one keyspace. The machines are real daemons without the API,
/// all in one process; only their systemd is simulated.
@NullMarked
package io.muster.bench.fleet;

import org.jspecify.annotations.NullMarked;
