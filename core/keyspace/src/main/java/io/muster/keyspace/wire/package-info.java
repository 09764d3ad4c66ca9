/// The encodings of the keyspace: etcd's JSON, and Muster's own formats for log entries and snapshots.
///
/// Data goes in and out as bytes, without IO. The formats for log and snapshot begin with a version number,
/// and unknown versions are rejected.
@NullMarked
package io.muster.keyspace.wire;

import org.jspecify.annotations.NullMarked;
