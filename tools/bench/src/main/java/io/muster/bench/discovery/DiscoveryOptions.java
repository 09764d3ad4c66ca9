package io.muster.bench.discovery;

import io.muster.bench.BenchOptions;
import java.nio.file.Path;
import java.util.List;

/// The command line options.
///
/// @param parts some of `rate`, `growth`, `waiting`, `memory`
/// @param rounds the number of measurements of each rate
/// @param seconds the length of each measurement
/// @param tokens the final number of tokens
/// @param waiting the number of waiting nodes
/// @param minutes the time for filling the service
/// @param directory the directory for the servers' data
record DiscoveryOptions(
        List<String> parts, int rounds, int seconds, int tokens, int waiting, int minutes, Path directory) {
    static DiscoveryOptions parse(String[] args) {
        BenchOptions given = new BenchOptions(
                args,
                "--parts=rate,growth,waiting,memory",
                "--rounds=N",
                "--seconds=N",
                "--tokens=N",
                "--waiting=N",
                "--minutes=N",
                BenchOptions.DIRECTORY);
        return new DiscoveryOptions(
                given.list("--parts", List.of("rate", "growth", "waiting")),
                given.number("--rounds", 3),
                given.number("--seconds", 5),
                given.number("--tokens", 1_000_000),
                given.number("--waiting", 18_000),
                given.number("--minutes", 10),
                given.directory());
    }
}
