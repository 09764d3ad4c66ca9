package io.muster.member.apply;

import com.google.protobuf.CodedOutputStream;
import io.muster.grpc.log.V3Command;
import io.muster.member.queue.V3Content;
import java.io.IOException;

/// A command that is encoded only into its log entry, which saves a copy of its values.
record ProposedCommand(V3Command command, int size) implements V3Content {
    ProposedCommand(V3Command command) {
        this(command, command.getSerializedSize());
    }

    @Override
    public void copyTo(byte[] target, int offset) {
        CodedOutputStream out = CodedOutputStream.newInstance(target, offset, size);
        try {
            command.writeTo(out);
        } catch (IOException e) {
            throw new AssertionError("the command is larger than its computed size", e);
        }
        out.checkNoSpaceLeft();
    }

    @Override
    public boolean renewsLease() {
        return command.getLease().hasKeepAlive();
    }

    // Values must not reach a log.
    @Override
    public String toString() {
        return size + " bytes";
    }
}
