package io.muster.keyspace.store;

import io.muster.keyspace.Action;
import java.util.Map;

/// The number of operations of one store since it was created, by kind. A rejected [Action#SET] counts as a
/// set. Entries that a restarted member applies again count again; the content of a snapshot does not.
///
/// @param succeeded all actions, including those that did not occur with 0
/// @param failed like `succeeded`
/// @param recursiveReads the recursive reads among the successful ones
/// @param recursiveReadsFailed the recursive reads among the failed ones
/// @param watchRequests all requested watches, including those that were rejected or answered at once
/// @param watches the watches that are waiting at present
public record Counts(
        Map<Action, Long> succeeded,
        Map<Action, Long> failed,
        long recursiveReads,
        long recursiveReadsFailed,
        long watchRequests,
        int watches) {
    public Counts {
        succeeded = Map.copyOf(succeeded);
        failed = Map.copyOf(failed);
    }
}
