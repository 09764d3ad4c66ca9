package io.muster.mvcc;

import static io.muster.mvcc.KvRequests.bytes;
import static io.muster.mvcc.KvRequests.compact;
import static io.muster.mvcc.KvRequests.delete;
import static io.muster.mvcc.KvRequests.ok;
import static io.muster.mvcc.KvRequests.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.Identity;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.kv.KeyChange;
import io.muster.mvcc.kv.KeyGroup;
import io.muster.mvcc.kv.KeyListing;
import io.muster.mvcc.kv.KeyVersion;
import io.muster.mvcc.kv.SpaceScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class InspectorTest {
    private static final KeyRange ALL = KeyRange.prefix(ByteString.EMPTY);

    private final StoreDriver driver = new StoreDriver(new MvccStore(new MemoryBackend()));

    @Test
    void listingGroupsKeysAndPagesThroughAllOfThem() {
        driver.fill("/app/big/", 500, "v");
        driver.fill("/app/k", 250, "v");
        driver.apply(put("/app/", "itself"), put("/app0", "outside"));

        KeyRange range = KeyRange.prefix(bytes("/app/"));
        KeyListing first = read(store -> store.list(range, 5));
        KeyRange rest = new KeyRange(Objects.requireNonNull(first.next()), range.end());
        KeyListing second = read(store -> store.list(rest, 5));

        assertEquals(List.of("/app/", "/app/big/", "/app/k00000"), names(first).subList(0, 3));
        assertEquals("/app/k00197", names(first).getLast());
        assertEquals("/app/k00198", names(second).getFirst());
        assertEquals("/app/k00249", names(second).getLast());
        assertNull(second.next());
        assertEquals(List.of("/app/", "/app0"), names(read(store -> store.list(ALL, 0))));
    }

    @Test
    void longKeysAndValuesAreNotHeld() {
        String start = "k".repeat(2_000);
        driver.apply(put("big", "v".repeat(20_000)), put(start + "1", ""), put(start + "2".repeat(200_000), ""));
        driver.apply(put("l".repeat(200_000), ""), put("z", ""));
        driver.apply(put("", "").setKey(ByteString.fromHex("ff".repeat(2_000))));

        KeyListing first = read(store -> store.list(ALL, 0));
        KeyListing last = read(store -> store.list(new KeyRange(bytes("z"), null), 0));

        assertEquals(List.of("big", "k".repeat(1_025), "l".repeat(1_025)), names(first));
        assertEquals("too large", value(first.entries().getFirst().version()));
        assertEquals(bytes("z"), first.next());
        assertEquals(KeyGroup.Kind.TOO_LONG, last.entries().getLast().group().kind());
        assertNull(last.next());
    }

    @Test
    void changesMatchWhatWasWrittenAcrossDeletionsAndCompactions() {
        Random random = new Random(5);
        List<String> written = new ArrayList<>();
        String value = "none";
        for (int i = 0; i < 300; i++) {
            driver.fill("k\0" + i, random.nextInt(2), "a neighbour");
            String next = value.equals("none") || random.nextBoolean() ? "v" + i : "none";
            driver.apply(next.equals("none") ? delete("k", "") : put("k", next));
            written.addFirst(driver.revision() + " " + value + ">" + next);
            value = next;
        }
        assertEquals(written, history());

        for (int kept = 200; kept > 190; kept--) {
            String oldest = written.get(kept);
            long revision = Long.parseLong(oldest.split(" ", -1)[0]);
            driver.apply(compact(revision));
            List<String> expected = new ArrayList<>(written.subList(0, kept));
            if (!oldest.endsWith(">none")) {
                expected.add(oldest.replaceAll(" v\\d+>", " compacted>"));
            }
            assertEquals(expected, history());
            driver.purge();
            assertEquals(expected, history());
        }
    }

    @Test
    void spaceAddsUpToTheQuotaAndLeavesOutCompactedHistory() {
        driver.fill("/a/", 3, "v".repeat(100));
        driver.fill("/b/", 1, "v".repeat(1_000));
        driver.fill("/b/", 1, "v");
        driver.fill("/flat", 60, "");

        SpaceScan.Report report = scan();

        assertEquals(driver.store.state().logicalBytes(), report.total().bytes());
        assertEquals(62, report.groups());
        assertEquals(50, report.largest().size());
        assertEquals(new SpaceScan.Space(1, 73, 1_072), report.largest().get(0).space());
        assertEquals(new SpaceScan.Space(3, 516, 0), report.largest().get(1).space());

        driver.apply(compact(driver.revision()));
        assertEquals(bytes("/a/"), scan().largest().getFirst().group().name());
        assertEquals(driver.store.state().logicalBytes(), scan().total().bytes());
    }

    @Test
    void spaceScanWorksInStepsAndSaysWhereItStopped() {
        String stem = "/long/" + "k".repeat(100_000);
        driver.fill(stem, 50, "");
        driver.fill(stem, 50, "");
        driver.apply(put("/a", ""), put("/z", ""));
        SpaceScan scan = new SpaceScan(ALL, 0);

        boolean done = read(store -> store.advance(scan));
        SpaceScan.Report partial = scan.finish();

        assertFalse(done || partial.complete());
        assertFalse(partial.largest().getFirst().complete());
        assertTrue(partial.largest().getLast().complete());
        assertEquals(bytes("/long0"), partial.next());
        assertEquals(driver.store.state().logicalBytes(), scan().total().bytes());
    }

    private SpaceScan.Report scan() {
        SpaceScan scan = new SpaceScan(ALL, 0);
        while (!scan.isDone()) {
            read(store -> store.advance(scan));
        }
        return scan.finish();
    }

    // In pages of seven.
    private List<String> history() {
        List<String> all = new ArrayList<>();
        List<KeyChange> page = read(store -> store.changes(bytes("k"), Long.MAX_VALUE, 7, 10));
        while (!page.isEmpty()) {
            page.forEach(change -> all.add(change.revision() + " "
                    + (change.beforeCompacted() ? "compacted" : value(change.before())) + ">" + value(change.after())));
            long upTo = page.getLast().revision() - 1;
            page = read(store -> store.changes(bytes("k"), upTo, 7, 10));
        }
        return all;
    }

    private static String value(@Nullable KeyVersion version) {
        if (version == null) {
            return "none";
        }
        return version.value() == null ? "too large" : version.value().toStringUtf8();
    }

    private static List<String> names(KeyListing listing) {
        return listing.entries().stream()
                .map(entry -> entry.group().name().toStringUtf8())
                .toList();
    }

    private <T> T read(Function<Inspector, Result<T>> query) {
        return ok(driver.read(view -> query.apply(view.inspect(Identity.getDefaultInstance()))));
    }
}
