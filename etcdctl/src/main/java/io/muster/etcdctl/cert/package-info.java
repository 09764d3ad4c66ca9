/// `etcdctl cert`, which issues, renews and revokes the client certificates of a cluster secret.
///
/// [CertVerbs] lists the commands, and [CertDirectory] keeps a client's files.
@NullMarked
package io.muster.etcdctl.cert;

import org.jspecify.annotations.NullMarked;
