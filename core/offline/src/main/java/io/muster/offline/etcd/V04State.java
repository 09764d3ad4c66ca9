package io.muster.offline.etcd;

import io.muster.common.os.Reason;
import io.muster.consensus.Operation;
import io.muster.keyspace.Command;
import io.muster.keyspace.store.StoreImage;
import io.muster.storage.LogRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All that the files of a machine of etcd 0.4 tell. The entries that are surely committed become one state. The
/// others stay entries of the log, with their places and terms, because another machine may have more or fewer.
final class V04State {
    private static final Logger LOG = LoggerFactory.getLogger(V04State.class);

    private final V04Conf conf;
    private final V04Replay replay;
    private final List<LogRecord.Entry> rest = new ArrayList<>();
    private V04Log.End committed;
    private V04Log.End end;
    private @Nullable StoreImage image;

    private V04State(V04Conf conf, V04Replay replay, V04Log.End begin) {
        this.conf = conf;
        this.replay = replay;
        this.committed = begin;
        this.end = begin;
    }

    /// Reads the files.
    ///
    /// @param now the present time
    /// @throws IOException naming a file that is damaged or cannot be read
    static V04State read(V04Directory directory, Instant now) throws IOException {
        List<Optional<Path>> begins = new ArrayList<>();
        directory.snapshots().forEach(snapshot -> begins.add(Optional.of(snapshot)));
        begins.add(Optional.empty());
        Damage spoilt = null;
        for (Optional<Path> snapshot : begins) {
            try {
                V04State state = read(directory, snapshot, now);
                if (spoilt != null) {
                    LOG.warn("{}; the files from before replace it", Reason.of(spoilt));
                }
                return state;
            } catch (Damage e) {
                spoilt = spoilt == null ? e : spoilt;
            }
        }
        throw Objects.requireNonNull(spoilt);
    }

    private static V04State read(V04Directory directory, Optional<Path> from, Instant now) throws IOException {
        V04Replay replay = new V04Replay(now);
        V04Log.End begin = V04Log.End.NONE;
        if (from.isPresent()) {
            V04Snapshot snapshot = V04Snapshot.read(from.get());
            replay.restore(snapshot.store());
            begin = snapshot.place();
        }
        V04State state = new V04State(V04Conf.read(directory.conf()), replay, begin);
        state.end = V04Log.read(directory.log(), begin, state::take);
        return state;
    }

    V04Conf conf() {
        return conf;
    }

    /// The machines after the whole log, in the order in which they joined.
    List<V04Registration> machines() {
        return replay.machines();
    }

    /// The place of the last entry that is surely committed; its index is 0 when there is none.
    V04Log.End committed() {
        return committed;
    }

    /// The state after that entry.
    StoreImage image() {
        return image == null ? replay.image() : image;
    }

    /// The state after the whole log.
    StoreImage latest() {
        return replay.image();
    }

    /// The entries after what is surely committed.
    List<LogRecord.Entry> rest() {
        return rest;
    }

    /// The term that the machine has reached. It had no lasting votes.
    long term() {
        return end.term();
    }

    private void take(V04Entry entry) throws IOException {
        if (rest.isEmpty() && (conf.isAlone() || entry.index() <= conf.committed())) {
            replay.apply(entry);
            committed = entry.place();
            return;
        }
        if (rest.isEmpty()) {
            image = replay.image();
        }
        List<Command> commands = replay.apply(entry);
        Operation operation = commands.isEmpty() ? Operation.NewTerm.INSTANCE : Operation.Batch.of(0, 0, commands);
        rest.add(new LogRecord.Entry(entry.index(), entry.place().term(), operation.encoded()));
    }
}
