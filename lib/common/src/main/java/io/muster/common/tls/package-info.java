/// PEM files, certificate checks and the system's CA certificates.
@NullMarked
package io.muster.common.tls;

import org.jspecify.annotations.NullMarked;
