package io.muster.bench.felt;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What every trial works with.
///
/// @param image our programs
/// @param servers the commands of the compared servers by their names, ours first
/// @param data a directory for all data and logs
/// @param wanted the rows to measure
record Stage(Image image, Map<String, List<String>> servers, Path data, Set<Row> wanted, Results results) {
    /// A measurement of one server in an empty directory.
    interface Visit {
        void to(String peer, List<String> server, Path folder) throws IOException;
    }

    boolean wants(Row... rows) {
        return List.of(rows).stream().anyMatch(wanted::contains);
    }

    /// Measures the servers in turn, each alone on the machine.
    void alternate(int rounds, Visit visit) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<String, List<String>> server : servers.entrySet()) {
                Path folder = data.resolve("alone");
                try {
                    visit.to(server.getKey(), server.getValue(), folder);
                } finally {
                    Directories.delete(folder);
                }
            }
        }
    }
}
