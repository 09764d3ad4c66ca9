package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.EtcdFlags;
import io.muster.common.etcd.Flag;
import io.muster.common.etcd.Flag.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every setting of etcd has one outcome, as a flag, a variable and a key of the configuration file.
class EtcdVersionsTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"2.3", "3.0", "3.1", "3.2", "3.3", "3.4", "3.5", "3.6"})
    void everyFlagIsKnown(String version) throws IOException {
        Set<String> names = flagsOf(version);
        assertTrue(names.size() > 50, names.toString());

        EtcdFlags.ALL.forEach(flag -> names.remove(flag.name()));

        assertEquals(Set.of(), names);
    }

    @Test
    void configFileReplacesOnlyFlagsOfEtcd() throws IOException {
        Set<String> etcd = flagsOf("");

        assertEquals(
                new TreeSet<>(EtcdFlags.MUSTER_ONLY),
                EtcdFlags.ALL.stream()
                        .filter(flag -> flag.use() == Flag.Use.OBEYED && !etcd.contains(flag.name()))
                        .map(Flag::name)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void outcomeIsTheSameInAllThreeForms() throws IOException {
        for (Flag flag : EtcdFlags.ALL) {
            if (Set.of("version", "config-file", "check-config").contains(flag.name())) {
                continue;
            }
            String value = flag.name().equals("log-level") ? "warn" : example(flag.kind());
            Path file = Files.writeString(dir.resolve("etcd.yml"), flag.name() + ": '" + value + "'");
            for (FlagValues values : List.of(
                    new FlagValues(List.of("--" + flag.name() + "=" + value), Map.of()),
                    new FlagValues(List.of(), Map.of(flag.variable(), value)),
                    new FlagValues(List.of("--config-file=" + file), Map.of()))) {
                String faults = String.join("", values.usageFaults()) + String.join("", values.faults());
                if (flag.use() == Flag.Use.REFUSED || flag.kind() instanceof Kind.Refused) {
                    assertTrue(faults.contains(flag.name()), flag.name() + ": " + faults);
                    assertFalse(values.isGiven(flag.name()));
                    continue;
                }
                assertEquals("", faults);
                assertEquals(value, values.text(flag.name()));
                assertEquals(
                        flag.use() == Flag.Use.OBEYED ? List.of() : List.of(true),
                        values.warnings().stream()
                                .map(warning -> warning.contains(flag.name()))
                                .toList(),
                        flag.name());
            }
        }
    }

    @Test
    void emptyRetentionMeansTheDefault() {
        assertEquals(List.of(), new FlagValues(List.of("--auto-compaction-retention="), Map.of()).usageFaults());
    }

    @Test
    void emptyUrlsMeanTheDefault() {
        FlagValues values = new FlagValues(List.of("--listen-peer-urls="), Map.of());
        assertEquals(List.of(), values.usageFaults());
        assertEquals("http://localhost:2380,http://localhost:7001", values.text("listen-peer-urls"));
    }

    @ParameterizedTest
    @CsvSource({"0x10,16", "0o20,16", "0b10000,16", "1_000,1000", "10737418240,2147483647"})
    void numbersAreThoseOfGo(String text, int number) {
        FlagValues values =
                new FlagValues(List.of("--snapshot-count=" + text), Map.of("ETCD_QUOTA_BACKEND_BYTES", text));
        assertEquals(number, values.count("snapshot-count"));
        assertEquals(List.of(), values.faults());
    }

    @Test
    void booleansAreThoseOfYaml() throws IOException {
        Path file = Files.writeString(dir.resolve("etcd.yml"), "enable-v2: n\ndebug: Y");
        FlagValues values = new FlagValues(List.of("--config-file=" + file), Map.of());
        assertFalse(values.isOn("enable-v2"));
        assertTrue(values.isOn("debug"));
    }

    private static String example(Kind kind) {
        return switch (kind) {
            case Kind.Switch _ -> "true";
            case Kind.Timespan _, Kind.Interval _ -> "1m30s";
            case Kind.Choice choice -> choice.words().getLast();
            case Kind.Urls _ -> "http://h:1";
            case Kind.Address _ -> "h:1";
            case Kind.Hosts _ -> "h";
            case Kind.FeatureGates _ -> "AllAlpha=true, LeaseCheckpoint=false";
            default -> "7";
        };
    }

    private static Set<String> flagsOf(String version) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/etcd-flags.txt")).stream()
                .filter(line -> !line.startsWith("#") && line.startsWith(version))
                .flatMap(line -> Stream.of(line.split(" ", -1)).skip(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
