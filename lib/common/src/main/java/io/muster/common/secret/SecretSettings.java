package io.muster.common.secret;

import java.nio.file.Path;
import java.time.InstantSource;

/// How a process uses a cluster secret.
///
/// @param transition whether its cluster is still adopting the secret, so that plain URLs are allowed
/// @param clock dates the certificates
public record SecretSettings(SecretFile file, boolean transition, InstantSource clock) {
    public SecretSettings(Path file, boolean transition) {
        this(new SecretFile(file), transition, InstantSource.system());
    }
}
