/// Mutual TLS from a cluster secret. Every holder of the secret derives the same two CAs ([DerivedCa]) and issues its
/// own certificates ([SecretTls]), so nothing is exchanged or agreed on.
@NullMarked
package io.muster.common.secret;

import org.jspecify.annotations.NullMarked;
