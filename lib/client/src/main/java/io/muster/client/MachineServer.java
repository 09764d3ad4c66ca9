package io.muster.client;

import io.muster.common.secret.LocalTls;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsIdentity;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Map;

/// This machine's member or proxy, as its [LocalTls] directory shows it. Each call looks at the files again.
///
/// Every command asks, so this uses `File`, which needs no further classes.
///
/// @param declared whether the machine counts as secured even without any file
public record MachineServer(File directory, boolean declared) {
    public static final String VARIABLE = "MUSTER_TLS_DIR";

    /// Exists only on a machine with a cluster secret, and is visible to every user.
    public static final String SECRET_DIRECTORY = "/var/lib/muster-secret";

    private static final String USUAL_URL = "https://127.0.0.1:2379";

    /// The server for this value of [#VARIABLE], which is empty if unset.
    public static MachineServer of(String variable) {
        return new MachineServer(
                new File(variable.isEmpty() ? LocalTls.DEFAULT_DIRECTORY : variable), !variable.isEmpty());
    }

    public static MachineServer of(Map<String, String> environment) {
        return of(environment.getOrDefault(VARIABLE, ""));
    }

    public boolean isSecured() {
        return declared || new File(SECRET_DIRECTORY).isDirectory() || !url().isEmpty();
    }

    /// The URL that the server has published; empty if none is readable. It is plain only while a cluster adopts a
    /// secret.
    public String url() {
        File file = new File(directory, LocalTls.ENDPOINTS_FILE);
        try {
            return file.isFile()
                    ? Endpoint.parse(URI.create(Files.readString(file.toPath()).strip())
                                    .toString())
                            .url()
                    : "";
        } catch (IOException | IllegalArgumentException e) {
            return "";
        }
    }

    /// The endpoints of a client that names none. On a secured machine, any user could listen on the plain ports.
    ///
    /// @param plain those of a machine without a secret
    public String defaultUrls(String plain) {
        String url = url();
        return !url.isEmpty() ? url : isSecured() ? USUAL_URL : plain;
    }

    /// The same for a client whose options may ask for TLS before the server offers it.
    public String defaultUrls(String plain, TlsOptions tls) {
        String urls = defaultUrls(plain);
        boolean needsTls = !tls.allowsPlain() || (tls.isGiven() && isSecured());
        return needsTls && !urls.startsWith("https:") ? USUAL_URL : urls;
    }

    TlsFiles files() {
        return new LocalTls(directory.toPath()).files();
    }

    /// Why this process cannot use the certificate; empty if it can.
    String problem() {
        File key = new File(directory, TlsIdentity.KEY_FILE);
        if ((directory.isDirectory() && !directory.canExecute()) || (key.exists() && !key.canRead())) {
            return "this machine has a cluster secret, and only the group " + group()
                    + " may read its client certificate in " + directory
                    + "; use sudo, or join that group and log in again";
        }
        return key.exists() && !url().isEmpty()
                ? ""
                : "this machine has a cluster secret, but its server has not yet written a client certificate to "
                        + directory + "; start the member or proxy, and check its log";
    }

    private String group() {
        try {
            return Files.readAttributes(directory.toPath(), PosixFileAttributes.class)
                    .group()
                    .getName();
        } catch (IOException e) {
            return "muster-tls";
        }
    }
}
