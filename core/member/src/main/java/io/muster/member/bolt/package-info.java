/// Writes snapshots in etcd's format, a bbolt file. `etcd.BoltFile` reads it.
@NullMarked
package io.muster.member.bolt;

import org.jspecify.annotations.NullMarked;
