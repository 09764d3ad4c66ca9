/// `etcdctl audit`, which searches the files of audit logs and needs no cluster.
@NullMarked
package io.muster.etcdctl.audit;

import org.jspecify.annotations.NullMarked;
