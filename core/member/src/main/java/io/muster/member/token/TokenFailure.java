package io.muster.member.token;

import java.util.concurrent.CompletionException;

/// Why a request to a discovery service, or a job at its token, has failed.
public final class TokenFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public enum Kind {
        /// The service did not respond, or is overloaded. A write may have been made.
        UNAVAILABLE,
        /// Another write came first.
        OVERTAKEN,
        /// The token is another cluster's, or the service denies this write.
        FORBIDDEN,
        /// The service has no such key or request.
        UNSUPPORTED,
        /// The service does not know the token.
        UNKNOWN
    }

    private final Kind kind;

    public TokenFailure(Kind kind, String reason) {
        super(reason, null, false, false);
        this.kind = kind;
    }

    /// The failure with which a future has completed.
    public static TokenFailure of(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        return cause instanceof TokenFailure failure ? failure : new TokenFailure(Kind.UNAVAILABLE, cause.toString());
    }

    public Kind kind() {
        return kind;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
