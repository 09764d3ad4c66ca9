package io.muster.backup.deletion;

import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.consensus.Operation;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.keyspace.Command;
import java.util.ArrayList;
import java.util.List;

/// The commands of a batch that concern leases. The store may have rejected some of them.
final class LeaseEntries {
    private LeaseEntries() {}

    static List<LeaseCommand> of(Operation.Batch batch) {
        List<LeaseCommand> found = new ArrayList<>();
        for (Command command : batch.takeCommands()) {
            try {
                if (command instanceof Command.V3 v3) {
                    V3Command parsed = V3Command.parseFrom(v3.encoded());
                    if (parsed.hasLease()) {
                        found.add(parsed.getLease());
                    }
                }
            } catch (InvalidProtocolBufferException e) {
                // The members have ignored it too.
            }
        }
        return found;
    }

    /// The lease that a command revokes or expires; 0 for none.
    static long endedBy(LeaseCommand command) {
        return command.hasTimeLeft() && command.getTimeLeft().getRemainingTtl() <= 0
                ? command.getTimeLeft().getId()
                : command.getRevoke().getID();
    }
}
