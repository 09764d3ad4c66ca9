package io.muster.bench.fuzz;

import java.util.regex.Pattern;

/// One operation of a script. Texts may contain `{prefix}`, `{modified}` and `{index-N}`, which [Placeholders]
/// replaces before sending. A step therefore means the same in another directory and at another index.
sealed interface Step {
    /// A request with an immediate answer.
    ///
    /// @param target path of the URL without query
    /// @param query without the question mark; empty for none
    /// @param form urlencoded fields of the body; empty for no body
    record Request(String method, String target, String query, String form, RequestForm manner) implements Step {
        private static final Pattern SHORT_TTL = Pattern.compile("&ttl=(\\d|\\d{9,})&");
        private static final Pattern NO_TTL_LEFT = Pattern.compile("&ttl=(0|\\d{9,})&");

        Request(String method, String target, String query, String form) {
            this(method, target, query, form, RequestForm.PLAIN);
        }

        /// Whether it may create a node that expires within seconds.
        boolean mayExpireSoon() {
            return SHORT_TTL.matcher(fields()).find();
        }

        /// Whether it may create a node that expires at once. A time to live with many digits overflows, and may
        /// lie in the past.
        boolean mayExpireAtOnce() {
            return NO_TTL_LEFT.matcher(fields()).find();
        }

        boolean has(String field) {
            return fields().contains("&" + field + "&");
        }

        private String fields() {
            return "&" + query + "&" + form + "&";
        }

        /// The path with its query.
        String line() {
            return query.isEmpty() ? target : target + "?" + query;
        }
    }

    /// A long poll or stream, which stays open while the script continues.
    record Watch(String target, String query, RequestForm manner) implements Step {
        /// The request that opens it.
        Request request() {
            return new Request("GET", target, query, "", manner);
        }
    }

    /// Waits until every node that expires soon is gone on both servers.
    record Settle() implements Step {}

    /// Ends every open watch with a write to the watched key, and compares their events.
    record EndWatches() implements Step {}
}
