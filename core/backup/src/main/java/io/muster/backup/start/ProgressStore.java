package io.muster.backup.start;

import io.muster.backup.store.ForwardingStore;
import io.muster.backup.store.ObjectStore;
import java.io.IOException;

/// A store that reports each sign of progress in reading, so that a long listing differs from a target that hangs.
final class ProgressStore extends ForwardingStore {
    private final Runnable progress;

    ProgressStore(ObjectStore store, Runnable progress) {
        super(store);
        this.progress = progress;
    }

    @Override
    public void get(String name, Reader reader) throws IOException {
        super.get(name, reader);
        progress.run();
    }

    @Override
    public void list(String folder, String after, String before, Visitor visitor) throws IOException {
        super.list(folder, after, before, (name, size) -> {
            progress.run();
            visitor.visit(name, size);
        });
        progress.run();
    }
}
