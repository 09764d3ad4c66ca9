package io.muster.keyspace.wire;

import io.muster.common.bytes.ByteWriter;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The encoding of a command: a number for its kind, then its parts in order.
final class CommandCodec {
    private static final int CREATE = 1;
    private static final int CREATE_IN_ORDER = 2;
    private static final int SET = 3;
    private static final int UPDATE = 4;
    private static final int COMPARE_AND_SWAP = 5;
    private static final int DELETE = 6;
    private static final int COMPARE_AND_DELETE = 7;
    private static final int EXPIRE = 8;
    private static final int PUBLISH_MEMBER = 9;
    private static final int CHANGE_ACCESS = 10;
    private static final int CHANGE_MEMBERS = 11;
    private static final int SET_CLOCK = 12;
    private static final int AS_OF = 13;
    private static final int ADOPT = 14;
    private static final int SET_VERSIONS = 15;
    private static final int SET_HISTORY = 16;
    private static final int BUMP_INDEX = 17;
    private static final int V3 = 18;
    private static final int ADOPT_WITH_LEARNERS = 19;
    private static final int BEGIN_REPAIR = 20;
    private static final int END_REPAIR = 21;
    private static final int MERGE_MODE = 22;
    private static final int ADMIT = 23;
    private static final int LEAVE = 24;
    private static final int SET_TOKEN_CREDENTIAL = 25;
    private static final int REVOKE_CERTIFICATES = 26;
    private static final int RETIRE = 27;
    private static final int CHANGE_CLIENTS = 28;

    private static final Instant LAST_TIME = Instant.ofEpochSecond(0, Long.MAX_VALUE);

    private CommandCodec() {}

    static void write(ByteWriter out, Command command) {
        switch (command) {
            case Command.Create c -> {
                key(out.octet(CREATE), c.key()).flag(c.dir()).string(c.value());
                ttl(out, c.ttl());
            }
            case Command.CreateInOrder c -> {
                key(out.octet(CREATE_IN_ORDER), c.directory()).flag(c.dir()).string(c.value());
                ttl(out, c.ttl());
            }
            case Command.Set c -> {
                key(out.octet(SET), c.key()).flag(c.dir()).string(c.value());
                ttl(out, c.ttl()).flag(c.refresh());
            }
            case Command.Update c -> {
                key(out.octet(UPDATE), c.key()).flag(c.dir()).string(c.value());
                ttl(out, c.ttl()).flag(c.refresh());
            }
            case Command.CompareAndSwap c -> {
                key(out.octet(COMPARE_AND_SWAP), c.key()).string(c.value());
                condition(ttl(out, c.ttl()), c.condition()).flag(c.refresh());
            }
            case Command.Delete c ->
                key(out.octet(DELETE), c.key()).flag(c.dir()).flag(c.recursive());
            case Command.CompareAndDelete c -> condition(key(out.octet(COMPARE_AND_DELETE), c.key()), c.condition());
            case Command.Expire _ -> out.octet(EXPIRE);
            case Command.PublishMember c -> MemberCodec.write(out.octet(PUBLISH_MEMBER), c.member());
            case Command.ChangeAccess c -> AccessCodec.writeChange(out.octet(CHANGE_ACCESS), c.change());
            case Command.ChangeMembers c -> MemberCodec.writeChange(out.octet(CHANGE_MEMBERS), c);
            case Command.SetClock c -> out.octet(SET_CLOCK).instant(c.time());
            case Command.AsOf c -> write(out.octet(AS_OF).instant(c.time()), c.command());
            case Command.Adopt c -> {
                List<Long> learners = c.members().learners();
                if (learners.isEmpty()) {
                    out.octet(ADOPT);
                } else {
                    out.octet(ADOPT_WITH_LEARNERS).list(learners, ByteWriter::number);
                }
                MemberCodec.writeAll(out, c.members());
                AccessCodec.write(out, c.access());
            }
            case Command.V3 c -> out.octet(V3).lastBytes(c.content());
            case Command.BumpIndex _ -> out.octet(BUMP_INDEX);
            case Command.SetVersions c -> ClusterCodec.writeVersions(out.octet(SET_VERSIONS), c.supported());
            case Command.BeginRepair c -> ClusterCodec.writeGrant(out.octet(BEGIN_REPAIR), c.grant());
            case Command.EndRepair c -> ClusterCodec.writeGrant(out.octet(END_REPAIR), c.grant());
            case Command.MergeMode c -> ClusterCodec.writeMode(out.octet(MERGE_MODE), c.mode());
            case Command.Admit c -> ClusterCodec.writeAdmit(out.octet(ADMIT), c);
            case Command.Leave c -> {
                MemberCodec.writeChange(out.octet(LEAVE).number(c.id()), c.removal());
                out.number(c.initialSize());
            }
            case Command.Retire c -> {
                MemberCodec.writeChange(out.octet(RETIRE), c.removal());
                ClusterCodec.writeGrant(out.list(c.voters(), ByteWriter::number), c.repair());
            }
            case Command.SetTokenCredential c -> out.octet(SET_TOKEN_CREDENTIAL).string(c.credential());
            case Command.RevokeCertificates c -> out.octet(REVOKE_CERTIFICATES).string(c.name());
            case Command.ChangeClients c -> ClientCodec.writeChange(out.octet(CHANGE_CLIENTS), c.change());
            case Command.SetHistory c -> out.octet(SET_HISTORY).number(c.id()).flag(c.replace());
        }
    }

    static Command read(ByteReader in) {
        return read(in, in.octet());
    }

    private static Command read(ByteReader in, int kind) {
        return switch (kind) {
            case CREATE -> new Command.Create(key(in), in.flag(), in.string(), ttl(in));
            case CREATE_IN_ORDER -> new Command.CreateInOrder(key(in), in.flag(), in.string(), ttl(in));
            case SET -> new Command.Set(key(in), in.flag(), in.string(), ttl(in), in.flag());
            case UPDATE -> new Command.Update(key(in), in.flag(), in.string(), ttl(in), in.flag());
            case COMPARE_AND_SWAP ->
                new Command.CompareAndSwap(key(in), in.string(), ttl(in), condition(in), in.flag());
            case DELETE -> new Command.Delete(key(in), in.flag(), in.flag());
            case COMPARE_AND_DELETE -> new Command.CompareAndDelete(key(in), condition(in));
            case EXPIRE -> new Command.Expire();
            case PUBLISH_MEMBER -> new Command.PublishMember(MemberCodec.read(in));
            case CHANGE_ACCESS -> new Command.ChangeAccess(AccessCodec.readChange(in));
            case CHANGE_MEMBERS -> MemberCodec.readChange(in);
            case SET_CLOCK -> new Command.SetClock(time(in));
            case AS_OF -> new Command.AsOf(in.instant(), dated(in));
            case ADOPT -> new Command.Adopt(MemberCodec.readAll(in), AccessCodec.read(in));
            case ADOPT_WITH_LEARNERS -> {
                List<Long> learners = in.list(ByteReader::number);
                yield new Command.Adopt(MemberCodec.readAll(in).withLearners(learners), AccessCodec.read(in));
            }
            case V3 -> new Command.V3(in.slice());
            case BUMP_INDEX -> new Command.BumpIndex();
            case SET_VERSIONS -> new Command.SetVersions(ClusterCodec.readVersions(in));
            case BEGIN_REPAIR -> new Command.BeginRepair(ClusterCodec.readGrant(in));
            case END_REPAIR -> new Command.EndRepair(ClusterCodec.readGrant(in));
            case MERGE_MODE -> new Command.MergeMode(ClusterCodec.readMode(in));
            case ADMIT -> ClusterCodec.readAdmit(in);
            case LEAVE -> new Command.Leave(in.number(), MemberCodec.readChange(in), ClusterCodec.clusterSize(in));
            case RETIRE ->
                new Command.Retire(MemberCodec.readChange(in), in.list(ByteReader::number), ClusterCodec.readGrant(in));
            case SET_TOKEN_CREDENTIAL -> new Command.SetTokenCredential(in.string());
            case REVOKE_CERTIFICATES -> new Command.RevokeCertificates(in.string());
            case CHANGE_CLIENTS -> new Command.ChangeClients(ClientCodec.readChange(in));
            case SET_HISTORY -> new Command.SetHistory(in.number(), in.flag());
            default -> throw in.malformed("has a command of unknown kind " + kind);
        };
    }

    private static Command dated(ByteReader in) {
        int kind = in.octet();
        if (kind > EXPIRE) {
            throw in.malformed("has a time for a command of kind " + kind);
        }
        return read(in, kind);
    }

    private static ByteWriter key(ByteWriter out, Key key) {
        return out.string(key.path());
    }

    private static Key key(ByteReader in) {
        return Key.of(in.string());
    }

    private static ByteWriter ttl(ByteWriter out, @Nullable Duration ttl) {
        return ttl == null
                ? out.flag(false)
                : out.flag(true).signed(ttl.getSeconds()).number(ttl.getNano());
    }

    private static @Nullable Duration ttl(ByteReader in) {
        if (!in.flag()) {
            return null;
        }
        long seconds = in.signed();
        long nanos = in.number();
        if (nanos < 0 || nanos > 999_999_999) {
            throw in.malformed("has a time to live out of range");
        }
        return Duration.ofSeconds(seconds, nanos);
    }

    // A time further away could cause an overflow when it is applied.
    private static Instant time(ByteReader in) {
        Instant time = in.instant();
        if (time.isBefore(Instant.EPOCH) || time.isAfter(LAST_TIME)) {
            throw in.malformed("sets the clock to " + time);
        }
        return time;
    }

    private static ByteWriter condition(ByteWriter out, Condition condition) {
        return out.string(condition.prevValue()).number(condition.prevIndex());
    }

    private static Condition condition(ByteReader in) {
        return new Condition(in.string(), in.number());
    }
}
