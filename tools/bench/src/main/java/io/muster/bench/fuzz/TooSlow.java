package io.muster.bench.fuzz;

/// This machine was too slow for a script's times to live. A key may have expired between different operations
/// on the two servers. The run proves nothing, and must be repeated.
final class TooSlow extends Exception {
    private static final long serialVersionUID = 1;

    TooSlow() {
        super("this machine was too slow for the times to live", null, false, false);
    }
}
