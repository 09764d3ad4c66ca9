package io.muster.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.AncestryRecords;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.os.Reason;
import io.muster.testing.Prerequisites;
import io.muster.testing.S3Server;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Both stores, S3 against a real server.
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ObjectStoreTest {
    private static final String SECRET = "aws.secretAccessKey";

    private Path directory;
    private S3Server server;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        Prerequisites.program("weed");
        directory = temporary;
        server = new S3Server(directory.resolve("s3"));
        System.setProperty("aws.accessKeyId", S3Server.ACCESS_KEY);
        System.setProperty(SECRET, server.secret());
        server.awaitReady();
    }

    @AfterAll
    void stop() {
        Optional.ofNullable(server).ifPresent(S3Server::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeObjectAppearsWholeOrNotAtAll(boolean s3) throws IOException {
        byte[] bytes = new byte[17 << 20];
        new Random(1).nextBytes(bytes);
        try (ObjectStore store = open(s3, "large ü+%")) {
            assertThrows(
                    EOFException.class,
                    () -> store.put("t/f/1", out -> {
                        out.write(bytes, 0, 9 << 20);
                        assertEquals(List.of(), names(store, "0", "9"));
                        throw new EOFException();
                    }));
            assertThrows(NoSuchFileException.class, () -> store.get("t/f/1", _ -> {}));
            store.put("t/f/1", out -> {
                out.write(bytes);
                store.discardUnfinished("t/", Instant.now(), Instant.MIN);
            });
            store.get("t/f/1", in -> assertArrayEquals(bytes, in.readAllBytes()));
            assertEquals(List.of("1"), names(store, "0", "9"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbandonedUploadIsDiscarded(boolean s3) throws IOException {
        try (ObjectStore store = open(s3, "abandoned")) {
            assertThrows(
                    IOException.class,
                    () -> store.put("t/f/1", out -> {
                        out.write(new byte[9 << 20]);
                        store.discardUnfinished(
                                "t/", Instant.now(), Instant.now().plusSeconds(5));
                    }));
            assertEquals(List.of(), names(store, "0", "9"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsMoreThanOnePageBetweenBounds(boolean s3) throws IOException {
        List<String> all = IntStream.range(1000, 2020).mapToObj(String::valueOf).toList();
        try (ObjectStore store = open(s3, "many")) {
            for (String name : all) {
                store.put("t/f/" + name, _ -> {});
            }
            assertEquals(all.subList(3, 1015), names(store, "1002", "2015"));
            assertEquals(all.subList(3, 11), store.first("t/f/", "1002", 8));
            assertEquals(List.of("2019"), store.first("t/f/", "2018", 8));
            store.delete("t/f/1001");
            store.delete("t/f/1001");
            assertEquals(List.of("1000", "1002"), names(store, "0", "1003"));
            assertEquals(List.of("t"), store.folders());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRecordsOfALineageAreListed(boolean s3) throws IOException {
        try (ObjectStore store = open(s3, "lineage")) {
            var timeline = new TimelineId(1, 2, 1);
            new AncestryRecords(store, Optional.empty()).add(timeline, Ancestry.UNKNOWN, Instant.EPOCH);
            assertTrue(new AncestryRecords(store, Optional.empty()).exist(timeline));
        }
    }

    @Test
    void wrongCredentialsAreNamedAndCanBeCorrected() throws IOException {
        try (ObjectStore store = open(true, "credentials")) {
            System.setProperty(SECRET, "mistyped");
            String message = Reason.of(assertThrows(IOException.class, store::folders));
            System.setProperty(SECRET, server.secret());
            assertTrue(message.contains("the credentials are wrong") && !message.contains("mistyped"), message);
            assertEquals(List.of(), store.folders());
        }
    }

    @Test
    void aDirectoryLeavesTheMembersDiskItsReserve() throws IOException {
        AtomicLong wanted = new AtomicLong(Long.MIN_VALUE);
        try (ObjectStore store =
                new DirectoryStore(directory.resolve("full"), new DiskReserve(List.of(directory), wanted::get))) {
            IOException failure = assertThrows(
                    IOException.class,
                    () -> store.put("t/f/1", out -> {
                        wanted.set(1L << 60);
                        out.write(new byte[5 << 20]);
                    }));
            assertTrue(Reason.of(failure).contains("no space left"), Reason.of(failure));
        }
        try (Stream<Path> files = Files.walk(directory.resolve("full"))) {
            assertEquals(
                    List.of(directory.resolve("full").resolve(DirectoryMark.NAME)),
                    files.filter(Files::isRegularFile).toList());
        }
    }

    private ObjectStore open(boolean s3, String prefix) throws IOException {
        return ObjectStore.open(
                BackupUrl.parse(s3 ? server.url(prefix) : directory + "/" + prefix.replaceAll("\\W", "")),
                DiskReserve.NONE);
    }

    private static List<String> names(ObjectStore store, String after, String before) throws IOException {
        List<String> names = new ArrayList<>();
        store.list("t/f/", after, before, (name, _) -> names.add(name));
        return names.stream().sorted().toList();
    }
}
