package io.muster.keyspace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.access.Permissions;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.ClientChange;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.RepairGrant;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntryCodecTest {
    private static final Key KEY = Key.of("/a/größe");
    private static final List<Command> EVERY_KIND = List.of(
            new Command.Create(KEY, false, "v\uDCFF", null),
            new Command.CreateInOrder(Key.ROOT, true, "", Duration.ofSeconds(5, 7)),
            new Command.Set(KEY, true, "", Duration.ZERO, true),
            new Command.Update(KEY, false, "v", Duration.ofSeconds(Long.MAX_VALUE), false),
            new Command.CompareAndSwap(KEY, "v", Duration.ofSeconds(-1), new Condition("p", -1), true),
            new Command.Delete(KEY, true, false),
            new Command.CompareAndDelete(KEY, new Condition("", 300)),
            new Command.Expire(),
            new Command.SetClock(Instant.parse("2026-01-01T00:00:00.000000001Z")),
            new Command.PublishMember(new MemberInfo(-2, "m", List.of("http://a:2380", "http://b:2380"), List.of())),
            new Command.ChangeAccess(new AccessChange.Enable()),
            new Command.ChangeMembers(new MemberChange.Remove(-3), List.of(), true),
            new Command.AsOf(Instant.parse("1969-12-31T23:59:59.999999999Z"), new Command.Delete(KEY, true, false)),
            new Command.SetVersions(Map.of(-1L, 2, 7L, 3)),
            new Command.SetHistory(-5, true),
            new Command.BeginRepair(new RepairGrant(-2, -9)),
            new Command.MergeMode(new ClusterMode(ClusterMode.Source.DATA, 306, true, 302, true, false)),
            new Command.EndRepair(new RepairGrant(7, 1)),
            new Command.Admit(
                    new Admission(
                            new MemberInfo(-2, "", List.of("http://a:2380"), List.of()), -7, 9, false, true, false, 3),
                    List.of(new MemberInfo(-7, "", List.of("http://b:2380"), List.of()))),
            new Command.Leave(-3, new Command.ChangeMembers(new MemberChange.Remove(-3), List.of(), true), 5),
            new Command.Retire(
                    new Command.ChangeMembers(new MemberChange.Remove(-3), List.of(), false),
                    List.of(7L, -3L),
                    new RepairGrant(-3, 1)),
            new Command.SetTokenCredential("secret"),
            new Command.RevokeCertificates("app"),
            new Command.ChangeClients(new ClientChange.SetLimit("app", 100)),
            new Command.BumpIndex(),
            new Command.V3(new byte[] {0, -1, 7}),
            new Command.Adopt(
                    ClusterMembers.of(
                            List.of(new MemberInfo(-2, "m", List.of("http://a:2380"), List.of())), List.of(-5L)),
                    Access.of(true, List.of(new User("u", "$2a$", null)), List.of())));

    @Test
    void everyKindOfCommandComesBack() {
        assertEquals(EVERY_KIND, EntryCodec.decodeBatch(EntryCodec.encodeBatch(EVERY_KIND), 0));
        var kinds = EVERY_KIND.stream().map(Command::getClass).collect(Collectors.toSet());
        var all = Stream.of(Command.class, KeyCommand.class)
                .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                .filter(type -> type != KeyCommand.class)
                .collect(Collectors.toSet());
        assertEquals(all, kinds);
    }

    @Test
    void everyKindOfChangeOfAccessComesBack() {
        Permissions some = new Permissions(List.of("/a", "/b*"), null);
        List<AccessChange> changes = List.of(
                new AccessChange.PutUser("u", "$2a$", null),
                new AccessChange.PutUser("ü", "", List.of()),
                new AccessChange.UpdateUser("u", "$2a$", List.of("r"), List.of("s", "t")),
                new AccessChange.DeleteUser("u"),
                new AccessChange.CreateRole(new Role("r", some, Permissions.NONE, null)),
                new AccessChange.UpdateRole("r", some, new Permissions(null, List.of())),
                new AccessChange.DeleteRole("r"),
                new AccessChange.Enable(),
                new AccessChange.Disable());
        List<Command> batch =
                changes.stream().<Command>map(Command.ChangeAccess::new).toList();
        assertEquals(batch, EntryCodec.decodeBatch(EntryCodec.encodeBatch(batch), 0));
        var kinds = changes.stream().map(AccessChange::getClass).collect(Collectors.toSet());
        assertEquals(Set.of(AccessChange.class.getPermittedSubclasses()), kinds);
    }

    @Test
    void everyKindOfChangeOfMembersComesBack() {
        MemberInfo member = new MemberInfo(-2, "", List.of("http://a:2380"), List.of());
        List<MemberChange> changes = List.of(
                new MemberChange.Add(member),
                new MemberChange.Move(-2, List.of("http://b:2380", "http://c:2380")),
                new MemberChange.AddLearner(member, 2),
                new MemberChange.Promote(-2),
                new MemberChange.Remove(7),
                new MemberChange.RemoveVoter(7, List.of(7L, -2L), List.of(9L)),
                new MemberChange.KeepOnly(8));
        List<Command> batch = changes.stream()
                .<Command>map(change -> new Command.ChangeMembers(change, List.of(member), false))
                .toList();
        assertEquals(batch, EntryCodec.decodeBatch(EntryCodec.encodeBatch(batch), 0));
        var kinds = changes.stream().map(MemberChange::getClass).collect(Collectors.toSet());
        assertEquals(Set.of(MemberChange.class.getPermittedSubclasses()), kinds);
    }

    /// Logs outlive builds: these bytes must be read for as long as their version is.
    @Test
    void theFormatStaysWhatItIs() {
        var set = new Command.Set(Key.of("/a"), false, "1", Duration.ofSeconds(9), false);
        assertEquals("010203022f6100013101120000" + "08", hex(set, new Command.Expire()));
        assertEquals("0201" + "0c0406", hex(new Command.SetClock(Instant.ofEpochSecond(2, 6))));
        var asOf = new Command.AsOf(Instant.ofEpochSecond(2, 6), new Command.Expire());
        var adopt = new Command.Adopt(ClusterMembers.of(List.of(), List.of(7L)), Access.NONE);
        assertEquals("0302" + "0d040608" + "0e000107000000", hex(asOf, adopt));
        var versions = new Command.SetVersions(Map.of(8L, 3, 7L, 2));
        assertEquals("0401" + "0f0207020803", hex(versions));
        assertEquals(
                "0502" + "0f0207020803" + "0c0406", hex(versions, new Command.SetClock(Instant.ofEpochSecond(2, 6))));
        assertTrue(EntryCodec.setsClock((byte) 5));
        var removal = new Command.ChangeMembers(new MemberChange.Remove(7), List.of(), false);
        assertEquals(
                "0a01" + "1b" + "03070000" + "020708" + "0000",
                hex(new Command.Retire(removal, List.of(7L, 8L), RepairGrant.NONE)));
        assertTrue(EntryCodec.setsClock((byte) 11));
    }

    private static String hex(Command... commands) {
        return HexFormat.of().formatHex(EntryCodec.encodeBatch(List.of(commands)));
    }

    @Test
    void everyCutIsNoticed() {
        byte[] bytes = EntryCodec.encodeBatch(EVERY_KIND);
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThrows(MalformedBytesException.class, () -> EntryCodec.decodeBatch(cut, 0));
        }
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
        assertThrows(MalformedBytesException.class, () -> EntryCodec.decodeBatch(longer, 0));
    }

    @Test
    void anotherFormatIsNamed() {
        var e = assertThrows(MalformedBytesException.class, () -> EntryCodec.decodeBatch(new byte[] {99, 0}, 0));
        assertEquals(
                "batch of commands has format 99, this build reads 11: use the build that wrote it", e.getMessage());
    }

    @Test
    void aSizeBeyondTheEndAllocatesNothing() {
        byte[] bytes = {1, (byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, 0x07};
        var e = assertThrows(MalformedBytesException.class, () -> EntryCodec.decodeBatch(bytes, 0));
        assertTrue(String.valueOf(e.getMessage()).contains("size beyond its end"), e::getMessage);
    }
}
