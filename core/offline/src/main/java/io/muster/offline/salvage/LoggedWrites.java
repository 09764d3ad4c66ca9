package io.muster.offline.salvage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.consensus.Operation;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import java.util.List;
import java.util.stream.Stream;

/// What the commands of a log entry write, for the operator. A conditional write counts whatever its outcome was.
final class LoggedWrites {
    private LoggedWrites() {}

    /// The commands of an entry; none if it has none, or is too damaged to decode.
    static List<Command> commands(byte[] payload) {
        try {
            return Operation.decode(payload) instanceof Operation.Batch batch ? batch.takeCommands() : List.of();
        } catch (RuntimeException _) {
            return List.of();
        }
    }

    /// Like a member, takes a malformed command for one without a kind.
    static V3Command parse(Command.V3 command) {
        try {
            return V3Command.parseFrom(command.encoded());
        } catch (InvalidProtocolBufferException _) {
            return V3Command.getDefaultInstance();
        }
    }

    static Stream<String> ofV2(Command command) {
        return switch (command) {
            case Command.Create create -> v2("write of", create.key());
            case Command.CreateInOrder create -> v2("new key in", create.directory());
            case Command.Set set -> v2("write of", set.key());
            case Command.Update update -> v2("write of", update.key());
            case Command.CompareAndSwap swap -> v2("write of", swap.key());
            case Command.Delete delete -> v2("deletion of", delete.key());
            case Command.CompareAndDelete delete -> v2("deletion of", delete.key());
            case Command.AsOf past -> ofV2(past.command());
            case Command.ChangeAccess _, Command.Adopt _ -> Stream.of("change of v2 users, roles or authentication");
            default -> Stream.empty();
        };
    }

    static Stream<String> ofV3(V3Command command) {
        return switch (command.getKindCase()) {
            case PUT -> Stream.of(of(command.getPut()));
            case DELETE_RANGE -> Stream.of(of(command.getDeleteRange()));
            case TXN ->
                operations(command.getTxn())
                        .filter(operation -> operation.hasRequestPut() || operation.hasRequestDeleteRange())
                        .map(operation -> operation.hasRequestPut()
                                ? of(operation.getRequestPut())
                                : of(operation.getRequestDeleteRange()));
            case LEASE -> of(command.getLease());
            case AUTH ->
                command.getAuth().hasTokenAdd() || command.getAuth().hasTokenRenew()
                        ? Stream.empty()
                        : Stream.of("change of v3 users, roles or authentication");
            case COMPACT, ALARM, KIND_NOT_SET -> Stream.empty();
        };
    }

    /// Both branches, with those of nested transactions.
    static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(operation -> operation.hasRequestTxn()
                        ? Stream.concat(Stream.of(operation), operations(operation.getRequestTxn()))
                        : Stream.of(operation));
    }

    /// In double quotes, with `\xNN` for each byte that is not printable ASCII.
    static String quote(ByteString key) {
        StringBuilder text = new StringBuilder("\"");
        for (byte b : key.toByteArray()) {
            boolean plain = b >= ' ' && b < 0x7f && b != '"' && b != '\\';
            text.append(plain ? String.valueOf((char) b) : "\\x%02x".formatted(b));
        }
        return text.append('"').toString();
    }

    private static Stream<String> v2(String action, Key key) {
        return Stream.of(action + " v2 key " + quote(ByteString.copyFromUtf8(key.toString())));
    }

    private static String of(PutRequest put) {
        return "write of v3 key " + quote(put.getKey());
    }

    private static String of(DeleteRangeRequest delete) {
        return delete.getRangeEnd().isEmpty()
                ? "deletion of v3 key " + quote(delete.getKey())
                : "deletion of v3 keys from " + quote(delete.getKey()) + " to " + quote(delete.getRangeEnd());
    }

    private static Stream<String> of(LeaseCommand lease) {
        if (lease.hasGrant()) {
            return Stream.of(
                    "grant of v3 lease " + Long.toHexString(lease.getGrant().getID()));
        }
        if (!lease.hasRevoke() && !(lease.hasTimeLeft() && lease.getTimeLeft().getRemainingTtl() <= 0)) {
            return Stream.empty();
        }
        long id = lease.hasRevoke()
                ? lease.getRevoke().getID()
                : lease.getTimeLeft().getId();
        return Stream.of("end of v3 lease " + Long.toHexString(id) + " and deletion of its keys");
    }
}
