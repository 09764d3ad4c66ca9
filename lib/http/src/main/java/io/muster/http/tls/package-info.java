/// TLS for every port and every client of Muster: the PEM files, their use and their replacement without a
/// restart, and the trusted authorities.
///
/// This package uses Jetty, but no other package of the server. etcdctl uses `TlsFiles`, which needs neither.
@NullMarked
package io.muster.http.tls;

import org.jspecify.annotations.NullMarked;
