package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.grpc.Code;
import io.muster.grpc.client.V3Channel;
import java.util.Locale;

/// A call that a member refused or did not answer. The message has the form of etcd's Go client.
public final class CallFailure extends Exception {
    static final String NO_LEADER = "etcdserver: no leader";
    static final String USER_EMPTY = "etcdserver: user name is empty";
    private static final String DEADLINE = "context deadline exceeded";

    private enum Stage {
        /// No member accepted a connection.
        CONNECT,
        /// Members accepted connections, but no gRPC.
        HANDSHAKE,
        LOGIN,
        CALL,
        /// A call that changes something.
        WRITE
    }

    private final Code code;
    private final Stage stage;

    private CallFailure(Code code, String message, Stage stage) {
        super(message);
        this.code = code;
        this.stage = stage;
    }

    static CallFailure of(V3Channel.Reply.Status status) {
        Code code = status.code().equals("OK") ? Code.UNAVAILABLE : Code.valueOf(status.code());
        if (status.text().startsWith("etcdserver: ")) {
            return new CallFailure(code, status.text(), Stage.CALL);
        }
        if (code == Code.DEADLINE_EXCEEDED) {
            return timeout();
        }
        StringBuilder name = new StringBuilder();
        for (String word : code.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return new CallFailure(code, "rpc error: code = " + name + " desc = " + status.text(), Stage.CALL);
    }

    static CallFailure timeout() {
        return new CallFailure(Code.DEADLINE_EXCEEDED, DEADLINE, Stage.CALL);
    }

    /// @param accepted whether every member accepted a connection
    static CallFailure unreachable(String reasons, boolean accepted) {
        return new CallFailure(Code.UNAVAILABLE, DEADLINE + ": " + reasons, accepted ? Stage.HANDSHAKE : Stage.CONNECT);
    }

    /// This failure as that of a login, after which the request itself was not sent.
    CallFailure atLogin() {
        return stage == Stage.CALL ? new CallFailure(code, text(), Stage.LOGIN) : this;
    }

    /// This failure as that of a request that changes something.
    CallFailure ofWrite() {
        return new CallFailure(code, text(), Stage.WRITE);
    }

    public Code code() {
        return code;
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /// Whether the member sent this error, such as `etcdserver: permission denied`.
    public boolean is(String error) {
        return text().equals(error);
    }

    /// Whether a write may have been applied, or may still be.
    public boolean outcomeUnknown() {
        return (stage == Stage.CALL || stage == Stage.WRITE)
                && !wantsOtherMember()
                && !is("etcdserver: unhealthy cluster")
                && (isTransient() || code == Code.INTERNAL);
    }

    /// Whether the member speaks no gRPC, has v3 turned off, or lacks the method.
    public boolean lacksV3() {
        return stage == Stage.HANDSHAKE || code == Code.UNIMPLEMENTED || text().startsWith("etcdserver: not capable");
    }

    /// The failure of a command that ends with this one.
    public CommandFailure asFailure() {
        return Invocation.failure(
                stage == Stage.LOGIN ? ExitCode.NO_CONNECTION : ExitCode.BAD_ARGUMENTS,
                text()
                        + (stage == Stage.WRITE && outcomeUnknown()
                                ? "\nThe request may or may not have been applied."
                                : ""));
    }

    /// Whether the same call may succeed later.
    boolean isTransient() {
        return code == Code.UNAVAILABLE || code == Code.DEADLINE_EXCEEDED || code == Code.CANCELLED;
    }

    boolean isOfLogin() {
        return stage == Stage.LOGIN;
    }

    boolean isUnreachable() {
        return stage == Stage.CONNECT || stage == Stage.HANDSHAKE;
    }

    /// Whether the member refused the call before looking at it, for a reason that others may not have.
    boolean wantsOtherMember() {
        return lacksV3() || is(NO_LEADER) || is("etcdserver: rpc not supported for learner");
    }

    boolean wantsNewToken() {
        return code == Code.UNAUTHENTICATED || is(USER_EMPTY) || is("etcdserver: revision of auth store is old");
    }

    boolean deniesAccess() {
        return wantsNewToken()
                || code == Code.PERMISSION_DENIED
                || text().startsWith("etcdserver: authentication failed");
    }
}
