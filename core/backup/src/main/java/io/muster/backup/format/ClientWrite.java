package io.muster.backup.format;

import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.consensus.Operation;
import io.muster.grpc.log.V3Command;
import io.muster.keyspace.Command;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.membership.ClientChange;
import io.muster.member.cluster.MachineConfig;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The last entry of a log in which a client has asked to change keys, leases, users or their access. What members
/// write by themselves does not count, so a member that only starts adds none.
///
/// @param index 0 if there has never been one
/// @param fingerprint 0 if the entry is unknown; the index and the time are then upper bounds
public record ClientWrite(long index, long fingerprint, Instant time) {
    public static ClientWrite noLaterThan(long index, Instant time) {
        return new ClientWrite(index, 0, BackupObject.roundUp(time));
    }

    /// The last one among consecutive entries.
    public static Optional<ClientWrite> lastOf(long firstIndex, List<Operation> entries) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (entries.get(i) instanceof Operation.Batch batch && isIn(batch)) {
                return Optional.of(
                        new ClientWrite(firstIndex + i, batch.fingerprint(), BackupObject.roundUp(batch.time())));
            }
        }
        return Optional.empty();
    }

    /// Whether an entry has such a request, even one that failed.
    public static boolean isIn(Operation entry) {
        return entry instanceof Operation.Batch batch
                && batch.takeCommands().stream().anyMatch(ClientWrite::isWrite);
    }

    /// Whether an entry has such a request of the v3 API.
    public static boolean isV3In(Operation entry) {
        return entry instanceof Operation.Batch batch
                && batch.takeCommands().stream().anyMatch(command -> command instanceof Command.V3 && isWrite(command));
    }

    public LogPoint point() {
        return new LogPoint(index, fingerprint);
    }

    private static boolean isWrite(Command command) {
        return switch (command) {
            // A member with the flags of etcd 0.4 proposes these at each start.
            case Command.Create create -> !create.key().equals(MachineConfig.KEY);
            case Command.CompareAndSwap swap -> !swap.key().equals(MachineConfig.KEY);
            case KeyCommand _, Command.ChangeAccess _, Command.Adopt _, Command.RevokeCertificates _ -> true;
            // Members reserve keys and list certificates by themselves.
            case Command.ChangeClients(ClientChange change) ->
                change instanceof ClientChange.Reserve || change instanceof ClientChange.SetLimit;
            case Command.AsOf imported -> isWrite(imported.command());
            case Command.V3 v3 -> isWrite(v3.encoded());
            default -> false;
        };
    }

    private static boolean isWrite(byte[] v3) {
        try {
            V3Command command = V3Command.parseFrom(v3);
            return switch (command.getKindCase()) {
                case COMPACT, ALARM -> false;
                case LEASE ->
                    !command.getLease().hasKeepAlive() && !command.getLease().hasTimeLeft();
                case AUTH ->
                    !command.getAuth().hasTokenAdd() && !command.getAuth().hasTokenRenew();
                default -> true;
            };
        } catch (InvalidProtocolBufferException e) {
            return true;
        }
    }
}
