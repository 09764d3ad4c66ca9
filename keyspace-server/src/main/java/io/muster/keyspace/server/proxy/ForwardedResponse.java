package io.muster.keyspace.server.proxy;

import io.muster.http.server.LineWriter;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// A member's response on its way to the client. Its head is already in the client's response. At most one
/// part is in transit: the next one is requested when the client has received it.
sealed interface ForwardedResponse {
    /// Forwards a part.
    ///
    /// @param next requests the next part
    void pass(byte[] part, Runnable next);

    /// Ends the response after its last part.
    void end();

    /// Aborts the response, because the member broke off. The client must notice.
    void breakOff(Throwable cause);

    /// The receiver of the response's end.
    interface End {
        /// Called once.
        ///
        /// @param cause the client's failure, or the cause given to [ForwardedResponse#breakOff]; null for
        ///     none
        void reached(@Nullable Throwable cause);
    }

    /// Creates the kind of response that fits the head. The head of an endless response is sent at once.
    static ForwardedResponse to(Request request, Response response, End end) {
        boolean bodiless =
                request.getMethod().equals("HEAD") || response.getStatus() == 204 || response.getStatus() == 304;
        return bodiless || response.getHeaders().contains(HttpHeader.CONTENT_LENGTH)
                ? new Measured(response, end)
                : new Flowing(request, response, end);
    }

    /// A response with a known length.
    record Measured(Response response, End whenDone) implements ForwardedResponse {
        @Override
        public void pass(byte[] part, Runnable next) {
            response.write(false, ByteBuffer.wrap(part), Callback.from(next, whenDone::reached));
        }

        @Override
        public void end() {
            response.write(
                    true, BufferUtil.EMPTY_BUFFER, Callback.from(() -> whenDone.reached(null), whenDone::reached));
        }

        @Override
        public void breakOff(Throwable cause) {
            whenDone.reached(cause);
        }
    }

    /// A response that may arrive in small parts, such as a watch's. Each part is sent as it arrives.
    final class Flowing extends LineWriter implements ForwardedResponse {
        private final End end;
        private final AtomicReference<@Nullable Runnable> next = new AtomicReference<>();

        Flowing(Request request, Response response, End end) {
            super(request, response);
            this.end = end;
            frame();
            iterate();
        }

        @Override
        public void pass(byte[] part, Runnable then) {
            next.set(then);
            add(part);
            iterate();
        }

        @Override
        public void end() {
            finish();
            iterate();
        }

        @Override
        public void breakOff(Throwable cause) {
            hangUp(cause);
        }

        @Override
        protected void onIdle() {
            Runnable then = next.getAndSet(null);
            if (then != null) {
                then.run();
            }
        }

        @Override
        protected void onEnd(@Nullable Throwable cause) {
            end.reached(cause);
        }
    }
}
