package io.muster.discovery.backend;

import io.muster.consensus.RaftStatus;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The API that an etcd speaks: v2 where it has it, else v3. An etcd from 3.4 on has no v2 API unless it is
/// told to. Its first answer decides.
final class SpokenApi implements EtcdApi {
    private static final Logger LOG = LoggerFactory.getLogger(SpokenApi.class);

    private final EtcdKeyspace v2;
    private final Supplier<EtcdApi> v3;
    private volatile @Nullable EtcdApi known;

    /// @param v3 called when v2 is off
    SpokenApi(EtcdKeyspace v2, Supplier<EtcdApi> v3) {
        this.v2 = v2;
        this.v3 = v3;
    }

    @Override
    public CompletableFuture<Outcome> submit(KeyCommand command) {
        EtcdApi api = known;
        return api == null ? found().thenCompose(first -> first.submit(command)) : api.submit(command);
    }

    @Override
    public CompletableFuture<Outcome> get(Read read) {
        EtcdApi api = known;
        return api == null ? found().thenCompose(first -> first.get(read)) : api.get(read);
    }

    @Override
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        EtcdApi api = known;
        return (api == null ? find() : api).watch(follow, listener);
    }

    @Override
    public long index() {
        EtcdApi api = known;
        return api == null ? 0 : api.index();
    }

    @Override
    public long clusterId() {
        EtcdApi api = known;
        return api == null ? 0 : api.clusterId();
    }

    @Override
    public RaftStatus status() {
        EtcdApi api = known;
        return api == null ? v2.status() : api.status();
    }

    /// Ends the calls by v3. Those by v2 are ended by whoever opened its client.
    synchronized void close() {
        if (known instanceof V3Keyspace api) {
            api.close();
        }
    }

    private CompletableFuture<EtcdApi> found() {
        return CompletableFuture.supplyAsync(this::find, Thread.ofVirtual().name("etcd version")::start);
    }

    /// Asks the etcd. One that does not answer is taken for v2, which says so, until it does.
    private synchronized EtcdApi find() {
        EtcdApi api = known;
        if (api != null) {
            return api;
        }
        return switch (v2.presence()) {
            case SILENT -> v2;
            case THERE -> decided(v2);
            case OFF -> {
                LOG.info("the etcd with the tokens has no v2 API, so they are kept by v3");
                yield decided(v3.get());
            }
        };
    }

    private EtcdApi decided(EtcdApi api) {
        known = api;
        return api;
    }
}
