/// Native public-key operations for TLS handshakes, from BoringSSL through Conscrypt.
///
/// The JDK still implements TLS and validates certificates, so all TLS settings and messages are the same with and
/// without this package. The JDK finds these operations through its list of providers, which the whole JVM shares, so
/// only the programs' `main` paths install them.
@NullMarked
package io.muster.http.crypto;

import org.jspecify.annotations.NullMarked;
