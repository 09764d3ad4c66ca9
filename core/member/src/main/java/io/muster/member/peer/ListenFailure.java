package io.muster.member.peer;

/// The failure to listen on a peer address. The message is one line for the operator.
public final class ListenFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ListenFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
