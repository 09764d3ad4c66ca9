package io.muster.api.v3;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.common.cluster.Feature;
import io.muster.member.TestCluster;
import io.muster.member.v3.V3Settings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// A [TestCluster] whose members run the v3 services.
public final class V3Cluster implements AutoCloseable {
    private final TestCluster members;
    private final V3Settings settings;
    private final Map<Long, V3Runtime> runtimes = new HashMap<>();
    private final Map<Long, MeterRegistry> meters = new HashMap<>();

    public V3Cluster(TestCluster members, V3Settings settings) {
        this.members = members;
        this.settings = settings;
        members.ids().forEach(this::serve);
        TestCluster.eventually("the cluster version", () -> members.ids().stream()
                .allMatch(id -> Feature.V3_API.isIn(members.member(id).cluster().version())));
    }

    /// Starts members whose leader does not change on a busy machine.
    public static V3Cluster start(Path root, int size) {
        return new V3Cluster(TestCluster.startStable(root, size), V3Settings.DEFAULT);
    }

    /// The members, for everything but stopping and starting them.
    public TestCluster members() {
        return members;
    }

    public TestClient client(long id) {
        return new TestClient(dispatcher(id));
    }

    public V3Dispatcher dispatcher(long id) {
        return Objects.requireNonNull(runtimes.get(id), "the member does not run")
                .dispatcher();
    }

    public MeterRegistry meters(long id) {
        return Objects.requireNonNull(meters.get(id));
    }

    public void stop(long id) {
        Optional.ofNullable(runtimes.remove(id)).ifPresent(V3Runtime::close);
        members.stop(id);
    }

    public void startMember(long id) {
        members.startMember(id);
        serve(id);
    }

    @Override
    public void close() {
        runtimes.values().forEach(V3Runtime::close);
        members.close();
    }

    private void serve(long id) {
        var registry = new SimpleMeterRegistry();
        meters.put(id, registry);
        runtimes.put(id, new V3Runtime(members.member(id), settings, registry));
    }
}
