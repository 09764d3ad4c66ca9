package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.TlsOptions;
import io.muster.common.os.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Finds out whether a service works.
///
/// @param how a URL or a command for the shell; empty when nothing is checked
record ServiceCheck(String how, Duration limit, TlsOptions tls) {
    /// The fault; empty when the service works.
    String fault() throws CommandFailure, InterruptedException {
        if (how.isEmpty()) {
            return "";
        }
        return isUrl(how) ? faultOfUrl() : faultOfCommand();
    }

    /// Returns what can be checked.
    static String refuseMalformed(String how) throws CommandFailure {
        try {
            var _ = isUrl(how) ? server(how) : null;
            return how;
        } catch (IllegalArgumentException e) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "--check " + how + ": " + e.getMessage());
        }
    }

    private static boolean isUrl(String how) {
        return how.startsWith("http://") || how.startsWith("https://");
    }

    private static Endpoint server(String url) {
        int path = path(url);
        return Endpoint.parse(path < 0 ? url : url.substring(0, path));
    }

    private static int path(String url) {
        return url.indexOf('/', url.indexOf("://") + 3);
    }

    private String faultOfUrl() throws CommandFailure {
        int path = path(how);
        Endpoint endpoint = server(how);
        try {
            // the cluster's password is none of the service's business
            Cluster service = new Cluster(List.of(endpoint), limit, tls, limit, null, Cluster.Trace.NONE);
            int status = service.askOne(endpoint, HttpRequest.get(path < 0 ? "/" : how.substring(path)))
                    .status();
            return status < 400 ? "" : how + " answers " + status;
        } catch (IOException e) {
            return how + ": " + Reason.of(e);
        }
    }

    private String faultOfCommand() throws CommandFailure, InterruptedException {
        Process command = UserProgram.start(List.of("/bin/sh", "-c", how), Map.of());
        try {
            if (!command.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                return how + " takes more than " + limit.toSeconds() + " s";
            }
            return command.exitValue() == 0 ? "" : how + " ends with " + command.exitValue();
        } finally {
            if (command.isAlive()) {
                // the shell first, which would tell of the others' end
                List<ProcessHandle> started = command.descendants().toList();
                command.destroyForcibly();
                started.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }
}
