package io.muster.http.page;

import java.util.List;
import java.util.Locale;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/// The `Accept` header of a request. It distinguishes browsers from programs.
public final class AcceptHeader {
    private static final String EVENTS = "text/event-stream";

    private AcceptHeader() {}

    /// Whether HTML is the preferred type. Other clients get the original's answers.
    public static boolean asks(HttpFields headers) {
        List<String> liked = headers.getQualityCSV(HttpHeader.ACCEPT);
        if (liked.isEmpty()) {
            return false;
        }
        // The JDK's old HTTP client names HTML first by default, for every purpose.
        String agent = headers.get(HttpHeader.USER_AGENT);
        if (agent != null && agent.startsWith("Java/")) {
            return false;
        }
        String best = liked.getFirst().toLowerCase(Locale.ROOT);
        return best.startsWith("text/html") || best.startsWith("application/xhtml+xml");
    }

    /// Whether an open page asks for its updates.
    public static boolean follows(HttpFields headers) {
        return headers.getQualityCSV(HttpHeader.ACCEPT).contains(EVENTS);
    }
}
