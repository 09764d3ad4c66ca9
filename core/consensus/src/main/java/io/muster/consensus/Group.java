package io.muster.consensus;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/// The engine's group, as one member knows it.
///
/// @param members the ids of all members
/// @param voters the ids of the voters
/// @param sinceIndex the Raft index of the entry that created this group; 0 for the founders
/// @param changing whether an uncommitted change is in progress
public record Group(Set<Long> members, Set<Long> voters, long sinceIndex, boolean changing) {
    public Group {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
    }
}
