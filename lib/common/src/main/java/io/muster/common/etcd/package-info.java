/// The flags of `etcd`: names, kinds, defaults and help. The server reads its configuration with this table, and
/// user-data gets the keys of `coreos.etcd2` from it. Nothing here does I/O.
@NullMarked
package io.muster.common.etcd;

import org.jspecify.annotations.NullMarked;
