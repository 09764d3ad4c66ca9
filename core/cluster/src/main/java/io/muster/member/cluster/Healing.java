package io.muster.member.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// How a new machine with this member's settings would replace a lost one.
///
/// @param source where it looks for the cluster, in words such as "the discovery token"
/// @param replaceAfter how long a member must have been unreachable; zero if only a namesake replaces it
/// @param rehearsal takes the first steps of such a machine, and changes nothing; must not block
public record Healing(String source, Duration replaceAfter, Supplier<CompletableFuture<Rehearsal>> rehearsal) {
    /// How far a new machine would get.
    public sealed interface Rehearsal {
        /// It would ask at these peer URLs.
        ///
        /// @param clusterId the only cluster that it would join; 0 for any
        record Directed(long clusterId, List<String> peerUrls) implements Rehearsal {}

        /// The source names no cluster, or cannot be read.
        record Astray(String reason) implements Rehearsal {}

        /// The members would reject its request to join.
        record Rejected(String reason) implements Rehearsal {}

        /// The rehearsal has not come to a result.
        record Unfinished(String reason) implements Rehearsal {}
    }
}
