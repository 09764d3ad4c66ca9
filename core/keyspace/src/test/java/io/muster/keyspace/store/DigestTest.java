package io.muster.keyspace.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.bytes.Utf8;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.StoreDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class DigestTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Command USER = new Command.ChangeAccess(new AccessChange.PutUser("u", "hash", List.of()));
    private static final Command MEMBER =
            new Command.PublishMember(new MemberInfo(7, "m", List.of("http://p"), List.of("http://c")));

    @Test
    void everyPartOfTheStateCounts() {
        List<Long> digests = Stream.of(
                        List.of(set("/d/a", "1"), set("/d/b", "2")),
                        List.of(set("/d/b", "2"), set("/d/a", "1")),
                        List.of(set("/d/a", "2"), set("/d/b", "1")),
                        List.of(set("/d/a", "1"), set("/d/c", "2")),
                        List.of(set("/d/a", "1"), set("/b", "2")),
                        List.of(set("/d/a", "1"), set("/d/b", "")),
                        List.of(set("/d/a", "1"), set("/d/b", "\uDC80")),
                        List.of(set("/d/a", "1"), set("/d/b", "\uDC81")),
                        List.of(set("/d/a", "1"), new Command.Set(Key.of("/d/b"), true, "", null, false)),
                        List.of(set("/d/a", "1"), expiring(5)),
                        List.of(set("/d/a", "1"), expiring(6)),
                        List.of(USER),
                        List.<Command>of(new Command.ChangeAccess(new AccessChange.PutUser("u", "other", List.of()))),
                        List.of(MEMBER),
                        List.<Command>of(new Command.PublishMember(
                                new MemberInfo(8, "m", List.of("http://p"), List.of("http://c")))),
                        List.<Command>of(new Command.SetHistory(1, true)),
                        List.<Command>of(new Command.SetVersions(Map.of(7L, 2))),
                        List.<Command>of())
                .map(DigestTest::digest)
                .toList();

        assertEquals(digests, digests.stream().distinct().toList());
    }

    /// Members of different releases would stop each other if this changed without a new format number.
    @Test
    void formatIsStable() {
        assertEquals(
                "64:c3b1bcce1a89adcd",
                StoreDigest.FORMAT + ":"
                        + Long.toHexString(digest(List.of(set("/a", "é"), expiring(5), USER, MEMBER))));
    }

    @Test
    void checksumIsThatOfTheStoredBytes() {
        byte[] binary = new byte[30_000];
        new Random(1).nextBytes(binary);
        for (String text : List.of("", "a?", "\uD800", "\uDC00x", "x" + "😀".repeat(9_000), Utf8.decode(binary))) {
            var expected = new CRC32C();
            expected.update(Utf8.encode(text));
            assertEquals((int) expected.getValue(), TreeDigest.checksum(text));
        }
    }

    @Test
    void weightDependsOnlyOnTheContent() {
        Tree.Directory empty = Tree.Directory.made(1, null);
        Tree.Directory below = empty.with("a", new Tree.File("old", null, 1, 1))
                .with("a", new Tree.File("x".repeat(1000), null, 2, 2));
        Tree.Directory root = empty.with("d", below).with("b", empty).without("b");

        assertTrue(root.weight() > 1000 && root.weight() < 1100);
        assertEquals(new Tree.Directory(below.children(), null, 1, 1).weight(), below.weight());
        assertEquals(0, root.without("d").weight());
        assertEquals(new Tree.Directory(below.children(), null, 1, 1).heapBytes(), below.heapBytes());
        assertEquals(0, root.without("d").heapBytes());
    }

    @Test
    void scanFindsChangedValuesNamesAndIndexes() {
        var file = new Tree.File("right", null, 1, 1);
        Tree.Directory parent = Tree.Directory.made(1, null).with("a", file);
        assertFalse(isDamaged(parent, "a", file));

        assertTrue(isDamaged(parent, "a", new Tree.File("wrong", null, 1, 1, file.checksum())));
        assertTrue(isDamaged(parent, "b", file));
        assertTrue(isDamaged(parent, "a", new Tree.File("right", null, 2, 1)));
    }

    // Replaces the only child without updating the sum, as faulty memory does.
    private static boolean isDamaged(Tree.Directory parent, String name, Tree child) {
        var changed = new Tree.Directory(
                parent.children().minus("a").plus(name, child), null, 1, 1, parent.sum(), parent.weight(), 0);
        return TreeDigest.isDamaged(Tree.Directory.EMPTY_ROOT.with("d", changed), () -> false);
    }

    private static long digest(List<Command> commands) {
        var store = new Store(10);
        var digest = new StoreDigest(store);
        // Computed before too, so that a stale cache would show.
        var _ = digest.compute();
        store.apply(new Entry(NOON, commands));
        return digest.compute();
    }

    private static Command set(String key, String value) {
        return new Command.Set(Key.of(key), false, value, null, false);
    }

    private static Command expiring(int seconds) {
        return new Command.Set(Key.of("/d/b"), false, "2", Duration.ofSeconds(seconds), false);
    }
}
