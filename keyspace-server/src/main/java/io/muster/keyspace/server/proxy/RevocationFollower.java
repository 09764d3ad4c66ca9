package io.muster.keyspace.server.proxy;

import io.muster.keyspace.condition.BackgroundJob;
import io.muster.member.cluster.CertificateProtocol;
import java.io.IOException;
import java.util.Map;

/// A proxy's copy of the revoked names, by which it closes its clients' connections. The copy may lag, because the
/// members check each forwarded request too.
public final class RevocationFollower implements MemberPoller.Task {
    private volatile Map<String, Long> generations = Map.of();

    public Map<String, Long> generations() {
        return generations;
    }

    @Override
    public BackgroundJob job() {
        return BackgroundJob.REVOCATIONS;
    }

    @Override
    public void poll(MemberPoller.PolledMember member) throws IOException, InterruptedException {
        generations = member.ask(
                        CertificateProtocol.GENERATIONS,
                        new CertificateProtocol.GenerationsQuery(),
                        CertificateProtocol.Generations.class)
                .generations();
    }
}
