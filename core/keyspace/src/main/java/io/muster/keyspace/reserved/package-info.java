/// Reserved v2 directories. Whoever writes fleet's keys is root on every machine, and whoever writes locksmith's can
/// reboot a quorum. So a cluster with a secret closes them to the certificates of applications, also while
/// authentication is disabled.
///
/// [MachineKeys] finds these directories, and [ReservedAccess] has the rules.
@NullMarked
package io.muster.keyspace.reserved;

import org.jspecify.annotations.NullMarked;
