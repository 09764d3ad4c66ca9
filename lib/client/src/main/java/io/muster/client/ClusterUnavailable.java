package io.muster.client;

import io.muster.client.socket.HttpResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// No member answered a request.
public final class ClusterUnavailable extends Exception {
    private final List<String> attempts;
    private final boolean maybeDone;
    private final boolean cutOff;
    private final @Nullable HttpResponse serverError;

    /// Reports all attempts.
    ///
    /// @param attempts the error of each member, in the order of the attempts
    /// @param maybeDone whether a change was sent, so that its outcome is unknown
    ClusterUnavailable(List<String> attempts, boolean maybeDone, boolean cutOff, @Nullable HttpResponse serverError) {
        super("client: etcd cluster is unavailable or misconfigured");
        this.attempts = List.copyOf(attempts);
        this.maybeDone = maybeDone;
        this.cutOff = cutOff;
        this.serverError = serverError;
    }

    public String lastError() {
        return attempts.getLast();
    }

    /// Whether a server accepted the connection, and then closed it or responded in another protocol.
    public boolean wasCutOff() {
        return cutOff;
    }

    public boolean isOutcomeUnknown() {
        return maybeDone;
    }

    /// The 5xx response to the last attempt; null when it had no response.
    public @Nullable HttpResponse serverError() {
        return serverError;
    }

    /// The error of a command on keys.
    public CommandFailure asError(ExitCode code) {
        StringBuilder lines = new StringBuilder(String.valueOf(getMessage())).append('\n');
        for (int i = 0; i < attempts.size(); i++) {
            lines.append("error #")
                    .append(i)
                    .append(": ")
                    .append(attempts.get(i))
                    .append('\n');
        }
        if (maybeDone) {
            lines.append("the change may have been made or not: read the key before you repeat it\n");
        }
        return CommandFailure.error(code, lines.toString());
    }

    /// The error of a command on members, in one line.
    public CommandFailure asSingleLine() {
        String reason = attempts.isEmpty() ? "" : ": " + String.join("; ", attempts);
        String doubt = maybeDone ? "; the change may have been made or not" : "";
        return new CommandFailure(ExitCode.BAD_ARGUMENTS, getMessage() + reason + doubt);
    }
}
