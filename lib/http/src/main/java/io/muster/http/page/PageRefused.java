package io.muster.http.page;

/// A page was not rendered, because it would exceed a limit. The message names the limit.
public final class PageRefused extends RuntimeException {
    PageRefused(String message) {
        super(message, null, false, false);
    }
}
