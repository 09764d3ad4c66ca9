package io.muster.keyspace.membership;

import java.time.Instant;

/// A client certificate from the cluster secret.
///
/// @param issuer the fingerprint of the secret
/// @param generation see [Revocations]
public record IssuedCertificate(String issuer, long generation, Instant issued, Instant expires) {}
