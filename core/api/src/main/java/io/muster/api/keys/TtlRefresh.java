package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.http.server.Exchange;
import io.muster.http.server.FormBody;
import io.muster.http.server.RequestTarget;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/// Recognizes the requests to `/v2/keys` that only renew a TTL.
public final class TtlRefresh {

    // A refresh has no value, so a larger form is not worth parsing twice.
    private static final int BODY_BYTES_MAX = 8 << 10;

    private TtlRefresh() {}

    public static boolean is(Exchange exchange, Dialect dialect) {
        Request request = exchange.request();
        if (!request.getMethod().equals("PUT") || exchange.body().length > BODY_BYTES_MAX) {
            return false;
        }
        FormBody body = FormBody.of(request.getHeaders().get(HttpHeader.CONTENT_TYPE), exchange.body());
        Form form = Form.of(body, RequestTarget.of(request).query(), dialect);
        // The field alone proves nothing: a create ignores it.
        return KeyRequestReader.read(dialect, "PUT", Key.ROOT, form) instanceof KeyRequest.Write write
                && switch (write.command()) {
                    case Command.Set set -> set.refresh();
                    case Command.Update update -> update.refresh();
                    case Command.CompareAndSwap swap -> swap.refresh();
                    default -> false;
                };
    }
}
