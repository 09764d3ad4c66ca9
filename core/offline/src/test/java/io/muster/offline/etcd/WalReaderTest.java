package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WalReaderTest {
    private static final int RECORD = 9;

    @TempDir
    private Path root;

    @Test
    void aChecksumContinuesFromAnyValue() {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            byte[] before = new byte[random.nextInt(50)];
            byte[] after = new byte[random.nextInt(50)];
            random.nextBytes(before);
            random.nextBytes(after);
            ChainedChecksum whole = new ChainedChecksum();
            whole.add(ByteBuffer.wrap(before));
            ChainedChecksum rest = new ChainedChecksum();
            rest.continueFrom(whole.value());
            assertEquals(whole.value(), rest.value());
            whole.add(ByteBuffer.wrap(after));
            rest.add(ByteBuffer.wrap(after));
            assertEquals(whole.value(), rest.value());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void filesAreReadOnFromEachOther(boolean padded) throws IOException {
        LogWriter log = new LogWriter(padded).record(WalRecord.CHECKSUM, null).record(RECORD, LogWriter.text("one"));
        log.save(file("0"));
        log.record(WalRecord.CHECKSUM, null)
                .record(RECORD, LogWriter.text("three"))
                .save(file("1"));
        assertEquals(List.of("one", "three"), read("0", "1"));
        assertEquals(List.of("three"), read("1"), "older files may be gone");
    }

    @Test
    void anUnwrittenEndIsCut() throws IOException {
        byte[] whole = log(false);
        Files.write(file("2"), Arrays.copyOf(whole, whole.length - 1));
        assertEquals(List.of("first"), read("2"));

        byte[] laidDown = Arrays.copyOf(log(true), 4096);
        Files.write(file("3"), laidDown);
        assertEquals(List.of("first", "x".repeat(1500)), read("3"));
        Arrays.fill(laidDown, 512, 1024, (byte) 0);
        Files.write(file("3"), laidDown);
        assertEquals(List.of("first"), read("3"), "a sector was not written");
    }

    @Test
    void damageIsNamed() throws IOException {
        byte[] bytes = log(true);
        bytes[600] ^= 1;
        Files.write(file("bad"), bytes);
        int second = new LogWriter(true)
                .record(WalRecord.CHECKSUM, null)
                .record(RECORD, LogWriter.text("first"))
                .bytes()
                .length;
        Damage damage = assertThrows(Damage.class, () -> read("bad"));
        assertEquals(
                file("bad") + " is damaged at byte " + second + ": a record with a wrong checksum",
                damage.getMessage());

        Files.write(file("cut"), Arrays.copyOf(log(false), 100));
        Files.write(file("next"), log(false));
        assertThrows(Damage.class, () -> read("cut", "next"), "only the last file may end anywhere");
    }

    private static byte[] log(boolean padded) {
        return new LogWriter(padded)
                .record(WalRecord.CHECKSUM, null)
                .record(RECORD, LogWriter.text("first"))
                .record(RECORD, LogWriter.text("x".repeat(1500)))
                .bytes();
    }

    private Path file(String name) {
        return root.resolve(name);
    }

    private List<String> read(String... names) throws IOException {
        List<String> read = new ArrayList<>();
        var reader = new WalReader(record -> {
            if (record.kind() == RECORD) {
                read.add(record.content().toStringUtf8());
            }
        });
        reader.readOn(Arrays.stream(names).map(this::file).toList(), false);
        return read;
    }
}
