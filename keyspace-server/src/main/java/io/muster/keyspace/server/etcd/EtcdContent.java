package io.muster.keyspace.server.etcd;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the data directory of an original etcd holds. Its member may be running.
///
/// @param member the member of the directory, as far as its cluster knows it
/// @param image the state after the whole log, because a member notes late what was committed
public record EtcdContent(MemberInfo member, StoreImage image, EtcdOrigin origin) {
    /// Reads a directory without changing it; empty when no original etcd has written it.
    ///
    /// @param walDir the directory of the log; null for a place below `dataDir`. Etcd 0.4 has no other place
    /// @throws IOException naming a file that is damaged or cannot be read
    public static Optional<EtcdContent> read(Path dataDir, @Nullable Path walDir) throws IOException {
        Optional<EtcdDirectory> directory = EtcdDirectory.find(dataDir, walDir, false);
        if (directory.isPresent()) {
            directory.get().checkLogIsIn(walDir);
            return Optional.of(of(directory.get()));
        }
        Optional<V04Directory> first = V04Directory.find(dataDir);
        return first.isPresent() ? Optional.of(of(first.get())) : Optional.empty();
    }

    private static EtcdContent of(EtcdDirectory directory) throws IOException {
        EtcdState state = EtcdState.read(directory, Instant.now(), false);
        for (EtcdEntry entry : state.log().uncommitted()) {
            state.replay().apply(entry);
        }
        StoreImage image = state.image();
        long id = state.log().memberId();
        MemberInfo member = image.members().member(id).orElseGet(() -> unknown(id));
        return new EtcdContent(member, image, EtcdOrigin.of(directory, state));
    }

    private static EtcdContent of(V04Directory directory) throws IOException {
        directory.checkIsWhole();
        V04State state = V04State.read(directory, Instant.now());
        // A machine's files do not have its own name, but those of all others.
        MemberInfo member = state.machines().stream()
                .filter(machine -> !state.conf().others().contains(machine.name()))
                .findFirst()
                .map(V04Registration::member)
                .orElseGet(() -> unknown(0));
        return new EtcdContent(member, state.latest(), EtcdOrigin.V04);
    }

    private static MemberInfo unknown(long id) {
        return new MemberInfo(id, "default", List.of("http://localhost:2380"), List.of());
    }
}
