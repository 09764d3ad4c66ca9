package io.muster.common.tls;

/// The failure to use a certificate or key. The message names the file and the remedy.
public final class UnusableTls extends Exception {
    private static final long serialVersionUID = 1L;

    public UnusableTls(String line) {
        super(line);
    }

    public UnusableTls(String line, Throwable cause) {
        super(line, cause);
    }

    /// The message for the user, in one line.
    public String line() {
        return String.valueOf(getMessage());
    }
}
