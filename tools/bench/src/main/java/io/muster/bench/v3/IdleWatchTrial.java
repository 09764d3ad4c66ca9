package io.muster.bench.v3;

import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.v3.Watchers.Layout;
import io.muster.bench.watch.ServerStats;
import java.io.IOException;
import java.util.List;
import java.util.OptionalDouble;

/// The memory of an idle watch: the growth of one member's resident memory or of its live heap, whichever is larger.
/// Each measurement has a new member, since memory from earlier watches would hide the cost.
final class IdleWatchTrial implements V3Trial {
    private static final int WARM_UPS = 20;

    /// @param warmUp few watches, which are created repeatedly to load and compile the code
    private record Cell(Row row, Layout layout, Layout warmUp) {}

    private static final List<Cell> CELLS = List.of(
            new Cell(
                    Row.lower("idle-watch", "memory of an idle watch, 100 per stream, KB"),
                    new Layout(50, 10, 100),
                    new Layout(10, 1, 100)),
            new Cell(
                    Row.lower("idle-watch-stream", "  with a stream of its own, KB"),
                    new Layout(500, 100, 1),
                    new Layout(10, 100, 1)));

    @Override
    public List<Row> rows() {
        return CELLS.stream().map(Cell::row).toList();
    }

    @Override
    public void run(Stage stage) throws IOException {
        for (Cell cell : CELLS) {
            if (stage.wants(cell.row())) {
                stage.progress("measuring " + cell.row().word());
                stage.alternate(1, (peer, server, folder) -> {
                    try (StaticCluster member = StaticCluster.start(server, folder, 1)) {
                        stage.results().add(cell.row(), peer, bytesPerWatch(member, cell) / 1000);
                    }
                });
            }
        }
    }

    private static double bytesPerWatch(StaticCluster member, Cell cell) throws IOException {
        for (int i = 0; i < WARM_UPS; i++) {
            try (GrpcLoop loop = new GrpcLoop()) {
                open(loop, member, cell.warmUp());
            }
        }
        ServerStats stats = new ServerStats(member.process(0).pid(), member.client(0));
        OptionalDouble heapBefore = stats.liveHeapBytes();
        double residentBefore = stats.residentBytes();
        try (GrpcLoop loop = new GrpcLoop()) {
            open(loop, member, cell.layout());
            double resident = stats.residentBytes() - residentBefore;
            double heap = stats.liveHeapBytes().orElse(0) - heapBefore.orElse(0);
            return Math.max(resident, heap) / cell.layout().count();
        }
    }

    private static void open(GrpcLoop loop, StaticCluster member, Layout layout) throws IOException {
        Watchers.open(loop, member.clientUrl(0), layout, number -> "/idle/" + number + "/");
    }
}
