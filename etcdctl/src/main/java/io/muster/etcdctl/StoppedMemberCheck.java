package io.muster.etcdctl;

import io.muster.client.Endpoint;
import io.muster.common.os.Manual;
import io.muster.common.os.MemberRefusal;
import io.muster.keyspace.wire.Diagnosis.Problem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Explains why nothing listens at an endpoint on this machine, if its member has stopped permanently.
///
/// @param file see [MemberRefusal#FILE]
record StoppedMemberCheck(Path file) {
    Optional<Problem> of(Endpoint silent) {
        try {
            String saved = Files.readString(file);
            InetAddress address = InetAddress.getByName(silent.host());
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null
                    ? Optional.of(new Problem(
                            true,
                            "local-member",
                            "",
                            MemberRefusal.describe(saved),
                            "give a cloned machine its own machine ID and an empty data directory ("
                                    + Manual.page("docs/machines/fleet.md")
                                    + "); after a removal, run node-agent join"))
                    : Optional.empty();
        } catch (IOException e) {
            // Usually the file does not exist. The endpoint has its own finding in any case.
            return Optional.empty();
        }
    }
}
