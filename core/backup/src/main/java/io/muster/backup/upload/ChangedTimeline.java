package io.muster.backup.upload;

import io.muster.backup.format.TimelineId;
import java.io.IOException;

/// A folder has other branches than the lineage shows.
final class ChangedTimeline extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient TimelineId id;

    ChangedTimeline(TimelineId id) {
        super("the timeline " + id + " has just changed");
        this.id = id;
    }

    TimelineId folder() {
        return id.withBranch("");
    }
}
