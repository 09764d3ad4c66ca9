package io.muster.keyspace.server.bootstrap;

import io.muster.http.client.WebClient;
import io.muster.member.cluster.PublishedCluster;
import java.time.Duration;
import java.util.Objects;

/// The [PublicationSlot] of a discovery URL.
public final class UrlPublicationSlot implements PublicationSlot {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final String KEY = "/" + PublishedCluster.NAME;
    private static final int COMPARE_FAILED = 101;
    private static final int UNAUTHORIZED = 110;

    private final WebClient http;
    private final DiscoveryClient client;
    private final DiscoveryUrl url;

    /// @param http closed together with this
    public UrlPublicationSlot(DiscoveryUrl url, WebClient http) {
        this.http = http;
        this.client = new DiscoveryClient(http, PATIENCE);
        this.url = url;
    }

    @Override
    public Content read() throws Failed, InterruptedException {
        DiscoveryAnswer answer = client.get(url.below(KEY + "?quorum=true"));
        if (answer instanceof DiscoveryAnswer.Denied denied && denied.is(DiscoveryAnswer.Denied.KEY_NOT_FOUND)) {
            return Content.NONE;
        }
        var node = done(answer).event().node();
        return new Content(Objects.requireNonNullElse(node.value(), ""), node.modifiedIndex());
    }

    @Override
    public void replace(Content before, String text) throws Failed, InterruptedException {
        String condition = before.index() == 0 ? "?prevExist=false" : "?prevIndex=" + before.index();
        var _ = done(client.put(url.below(KEY + condition), text));
    }

    @Override
    public void close() {
        http.close();
    }

    private static DiscoveryAnswer.Done done(DiscoveryAnswer answer) throws Failed {
        return switch (answer) {
            case DiscoveryAnswer.Done done -> done;
            case DiscoveryAnswer.Missing missing -> throw new Failed(Kind.UNAVAILABLE, missing.reason());
            case DiscoveryAnswer.Foreign foreign -> throw new Failed(Kind.UNSUPPORTED, foreign.what());
            case DiscoveryAnswer.Denied denied ->
                throw new Failed(
                        switch (denied.refusal().number()) {
                            case COMPARE_FAILED, DiscoveryAnswer.Denied.KEY_EXISTS -> Kind.OVERTAKEN;
                            case UNAUTHORIZED -> Kind.FORBIDDEN;
                            default -> Kind.UNSUPPORTED;
                        },
                        denied.refusal().message() + " (" + denied.refusal().cause() + ")");
        };
    }
}
