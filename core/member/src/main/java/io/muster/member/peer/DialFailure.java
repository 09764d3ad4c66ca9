package io.muster.member.peer;

import io.muster.common.tls.TlsAdvice;
import io.muster.common.tls.TlsRefusal;

/// Why a link cannot be opened although something accepts connections at the member's peer URL.
public sealed interface DialFailure {
    String url();

    /// One side did not accept the other. The advice names the dialing member.
    record RefusedByTls(String url, TlsRefusal cause, TlsAdvice advice) implements DialFailure {}

    /// No response came in time, as from a process that is paused.
    record Silent(String url) implements DialFailure {}
}
