package io.muster.host.process;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The log levels of single packages, from `--log-package-levels`: `etcdserver=WARNING,raft=DEBUG`, `*` for
/// all. The names are those of etcd's packages with the same purpose, and Muster's own. Source:
/// `configuration.md` of etcd 2.3.
///
/// A name also covers the subpackages that have no name of their own.
///
/// @param all the level of all other packages; null leaves it unchanged
/// @param byPackage the levels by the names of Muster's packages
public record PackageLevels(@Nullable LogLevel all, Map<String, LogLevel> byPackage) {
    static final PackageLevels NONE = new PackageLevels(null, Map.of());

    private static final String ROOT = "io.muster.";
    private static final Map<String, List<String>> NAMES = new TreeMap<>(Map.ofEntries(
            Map.entry("etcdmain", List.of("keyspace.server")),
            Map.entry("etcdserver", List.of("api.v3", "keyspace.server")),
            Map.entry("etcdhttp", List.of("api", "api.v3.gateway", "http.server")),
            Map.entry("http", List.of("api", "api.v3.gateway", "http.server")),
            Map.entry("raft", List.of("consensus", "member")),
            Map.entry("rafthttp", List.of("member.peer")),
            Map.entry("peer", List.of("member.peer")),
            Map.entry("wal", List.of("storage")),
            Map.entry("snap", List.of("storage")),
            Map.entry("log", List.of("storage")),
            Map.entry("discovery", List.of("keyspace.server.bootstrap", "keyspace.server.v04", "member.cluster")),
            Map.entry("bootstrap", List.of("keyspace.server.bootstrap", "keyspace.server.v04", "member.cluster")),
            Map.entry("proxy", List.of("keyspace.server.proxy")),
            Map.entry("transport", List.of("common.tls", "http.crypto", "http.tls")),
            Map.entry("tls", List.of("common.tls", "http.crypto", "http.tls"))));

    public PackageLevels {
        byPackage = Map.copyOf(byPackage);
    }

    /// The result of reading the flag.
    ///
    /// @param warnings the invalid parts of the flag, for the log; as in etcd, they do not prevent the start
    public record Reading(PackageLevels levels, List<String> warnings) {}

    public static Reading read(String text) {
        if (text.isEmpty()) {
            return new Reading(NONE, List.of());
        }
        LogLevel all = null;
        Map<String, LogLevel> byPackage = new LinkedHashMap<>();
        List<String> unknown = new ArrayList<>();
        for (String setting : text.split(",", -1)) {
            List<String> words =
                    Arrays.stream(setting.split("=", -1)).map(String::strip).toList();
            Optional<LogLevel> level = words.size() == 2 ? LogLevel.named(words.get(1)) : Optional.empty();
            if (level.isEmpty()) {
                return new Reading(
                        NONE,
                        List.of("couldn't parse log level string: '" + setting + "' is not of the form package=LEVEL,"
                                + " continuing with default levels"));
            }
            String name = words.getFirst();
            if (name.equals("*")) {
                all = level.get();
            } else if (NAMES.containsKey(name)) {
                NAMES.get(name).forEach(each -> byPackage.put(ROOT + each, level.get()));
            } else {
                unknown.add(name);
            }
        }
        PackageLevels levels = new PackageLevels(all, byPackage);
        return new Reading(
                levels,
                unknown.isEmpty()
                        ? List.of()
                        : List.of("--log-package-levels has unknown packages: "
                                + String.join(", ", unknown) + "; use " + String.join(", ", NAMES.keySet())
                                + " or *"));
    }

    /// Sets the levels of the whole process.
    public void apply() {
        if (!equals(NONE)) {
            // Packages without a level are listed too, so that they do not inherit their parent's.
            Map<String, Integer> thresholds = new HashMap<>();
            int others = all == null ? LogThresholds.AS_CONFIGURED : all.severityMin();
            NAMES.values().forEach(packages -> packages.forEach(each -> thresholds.put(ROOT + each, others)));
            byPackage.forEach((name, level) -> thresholds.put(name, level.severityMin()));
            LogThresholds.set(all, thresholds);
        }
    }
}
