package io.muster.member.v3;

import com.google.protobuf.Message;
import io.muster.host.loop.Scheduler;
import io.muster.mvcc.MvccView;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The response of an applied command. A header has only the revision.
public sealed interface V3Written {
    record Complete(Message response) implements V3Written {}

    /// A response that lacks previous values or the keys of ranges; see [MvccView#complete].
    final class Incomplete implements V3Written {
        // The proposer takes the view at once, unless it has stopped waiting.
        private static final Duration KEPT = Duration.ofSeconds(30);

        private final Message response;
        private final AtomicReference<@Nullable MvccView> view;

        /// @param view the store right after the command's entry
        public Incomplete(Message response, MvccView view, Scheduler scheduler) {
            this.response = response;
            this.view = new AtomicReference<>(view);
            closeLater(this.view, scheduler);
        }

        public Message response() {
            return response;
        }

        /// The view, which the caller must close; null if it was taken, or nobody has asked for it in time.
        public @Nullable MvccView takeView() {
            return view.getAndSet(null);
        }

        // Static, so that the timer does not keep the response.
        private static void closeLater(AtomicReference<@Nullable MvccView> view, Scheduler scheduler) {
            scheduler.after(KEPT.toNanos(), () -> {
                MvccView untaken = view.getAndSet(null);
                if (untaken != null) {
                    untaken.close();
                }
            });
        }
    }
}
