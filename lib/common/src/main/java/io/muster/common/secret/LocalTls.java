package io.muster.common.secret;

import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsIdentity;
import java.nio.file.Path;

/// The directory in which a server keeps a client certificate for the programs of its machine.
public record LocalTls(Path directory) {
    public static final String DEFAULT_DIRECTORY = "/run/muster/tls";

    public static final String ENDPOINTS_FILE = "endpoints";

    /// The name in the certificate.
    public static final String USER = "root";

    public TlsFiles files() {
        return TlsIdentity.filesIn(directory);
    }

    /// The file with the server's client URL for this machine. It is written last.
    public Path endpointsFile() {
        return directory.resolve(ENDPOINTS_FILE);
    }
}
