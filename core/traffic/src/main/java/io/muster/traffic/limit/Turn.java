package io.muster.traffic.limit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// What the [Throttle] has decided about a request.
public sealed interface Turn {

    /// The words with which etcd refuses load.
    String TOO_MANY = "etcdserver: too many requests";

    Turn GRANTED = new Granted();

    /// The turn of a request that need not wait.
    CompletableFuture<Turn> NOW = CompletableFuture.completedFuture(GRANTED);

    /// The request may be executed.
    record Granted() implements Turn {}

    /// The request must not be executed.
    ///
    /// @param due when to send the error. It is pending only for a request that is too large to wait: release its
    ///     memory first. A client that got the error at once would send the request again at once.
    record Refused(String name, int perSecond, CompletionStage<Void> due) implements Turn {

        /// What follows [Turn#TOO_MANY] in an error.
        public String reason() {
            return name + " is limited to " + perSecond + (perSecond == 1 ? " request" : " requests")
                    + " per second; this one was not executed, so retry it later";
        }

        public String text() {
            return TOO_MANY + ": " + reason();
        }
    }
}
