package io.muster.mvcc;

import com.google.protobuf.Message;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.Revision;
import java.util.List;
import java.util.Set;

/// The effect of one log entry.
///
/// @param results one for each command. A response's header has only the revision.
/// @param revisions the revisions that the commands created, up to the first one that would take too much memory
/// @param incomplete the positions of the responses that need [MvccView#complete]
public record Applied(List<Result<Message>> results, List<Revision> revisions, Set<Integer> incomplete) {}
