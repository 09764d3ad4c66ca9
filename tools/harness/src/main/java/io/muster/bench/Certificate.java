package io.muster.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A self-signed certificate for 127.0.0.1 with an elliptic curve, from `openssl`.
public final class Certificate {
    private Certificate() {}

    /// Makes `cert.pem` and `key.pem` in a directory.
    public static void make(Path folder) {
        List<String> command = List.of(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-days",
                "30",
                "-subj",
                "/CN=bench",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                folder.resolve("key.pem").toString(),
                "-out",
                folder.resolve("cert.pem").toString());
        try {
            Process openssl = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (openssl.waitFor() != 0) {
                throw new IllegalStateException("openssl could not make a certificate: " + String.join(" ", command));
            }
        } catch (IOException e) {
            throw new IllegalStateException("openssl is not on the PATH (Debian: apt-get install openssl)", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while openssl made a certificate", e);
        }
    }
}
