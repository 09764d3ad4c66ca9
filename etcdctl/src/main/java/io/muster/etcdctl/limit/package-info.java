/// `etcdctl limit`, which sets, removes and lists the request limits of users and certificates.
@NullMarked
package io.muster.etcdctl.limit;

import org.jspecify.annotations.NullMarked;
