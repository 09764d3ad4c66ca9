/// Dialing and deadlines, for the HTTP and gRPC clients. The rest of this package is in `client`.
@NullMarked
package io.muster.etcdctl.http;

import org.jspecify.annotations.NullMarked;
