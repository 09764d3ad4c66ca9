package io.muster.mvcc.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.TestJvm;
import java.io.File;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDB;

/// A JVM loads the library once, so each test starts its own.
@Tag("integration")
class NativeLibraryTest {
    @TempDir
    Path directory;

    static final class LoadTwice {
        public static void main(String[] arguments) {
            for (int i = 0; i < 2; i++) {
                try {
                    NativeLibrary.load();
                    System.out.println("loaded");
                } catch (UncheckedIOException e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }

    @Test
    void ignoresAnExtractedCopyBesideTheJar() throws Exception {
        Path jar = Path.of(RocksDB.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path copy = Files.copy(jar, directory.resolve("rocksdbjni.jar"));
        Files.createFile(directory.resolve("librocksdbjni1234567.so"));
        String classPath = copy + File.pathSeparator + System.getProperty("java.class.path");

        assertEquals(List.of("loaded", "loaded"), loadTwice(List.of("-cp", classPath), Map.of()));
    }

    @ParameterizedTest
    @CsvSource({"ROCKSDB_MUSL_LIBC, true, libc.musl", "ROCKSDB_SHAREDLIB_DIR, /nonexistent, does not exist"})
    void reportsTheSameCauseEachTime(String variable, String value, String cause) throws Exception {
        List<String> lines = loadTwice(List.of(), Map.of(variable, value));

        assertTrue(lines.getFirst().contains(cause), lines::toString);
        assertEquals(List.of(lines.getFirst(), lines.getFirst()), lines);
    }

    private List<String> loadTwice(List<String> options, Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(TestJvm.command(options, LoadTwice.class))
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(environment);
        Process process = builder.start();
        try (var output = process.inputReader()) {
            return output.lines().toList();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
