package io.muster.member.peer;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a process states about its own address and those of the others, in the requests and responses of a
/// [PeerSearch].
///
/// @param history see [ClusterView#history]
/// @param process see [Introduction#process]; 0 for release 0.3.0, which states only its IDs and the members
/// @param index the last Raft entry that it has applied. A higher one means a more recent list of members
/// @param urls its listed peer URLs if it is settled, otherwise the configured ones
/// @param used see [AddressRecord#used]
/// @param arrival null from releases up to 0.4.0
record AddressReport(
        long clusterId,
        long history,
        long member,
        long process,
        long index,
        Stage stage,
        List<String> urls,
        List<String> used,
        List<Listing> members,
        List<Seen> seen,
        @Nullable Arrival arrival) {
    enum Stage {
        /// It is not moving.
        SETTLED,
        /// It has new URLs, but has not ruled out that its member runs elsewhere.
        CHECKING,
        /// It has ruled that out, and asks to count as the member.
        MOVING,
        /// It is an outdated copy, and asks for nothing.
        COPY
    }

    /// The peer URLs that the sender lists for a member.
    record Listing(long member, List<String> urls) {
        Listing {
            urls = List.copyOf(urls);
        }
    }

    enum Evidence {
        /// The process has named the URL in a request.
        ANNOUNCED,
        /// It has responded there.
        REACHED,
        /// It counts as the member on the sender's links.
        COUNTED
    }

    /// Another process that the sender knows of.
    ///
    /// @param url empty if it counts by a connection that it has opened
    record Seen(long member, long process, String url, Evidence evidence) {
        Seen {
            Objects.requireNonNull(url);
            Objects.requireNonNull(evidence);
        }
    }

    AddressReport {
        Objects.requireNonNull(stage);
        urls = List.copyOf(urls);
        used = List.copyOf(used);
        members = List.copyOf(members);
        seen = List.copyOf(seen);
    }

    /// Empty for a member that it does not know.
    List<String> listingOf(long id) {
        return members.stream()
                .filter(each -> each.member == id)
                .flatMap(each -> each.urls.stream())
                .toList();
    }

    /// Whether both may have one log. A second bootstrap and a forced start keep the IDs.
    boolean sharesLogWith(AddressReport other) {
        return clusterId == other.clusterId && (history == other.history || history == 0 || other.history == 0);
    }

    /// Whether a listing of its member can stem from its own data directory.
    boolean hasHad(List<String> listing) {
        return listing.isEmpty()
                || listing.stream().anyMatch(MovingUrls::isPlaceholder)
                || !Collections.disjoint(listing, urls)
                || !Collections.disjoint(listing, used);
    }

    /// The processes other than that of `report` that it knows under the same member ID.
    Stream<Seen> rivalsOf(AddressReport report) {
        return seen.stream().filter(each -> each.member == report.member && each.process != report.process);
    }

    boolean countsRivalOf(AddressReport report) {
        return rivalsOf(report).anyMatch(each -> each.evidence == Evidence.COUNTED);
    }

    /// Its own process, and those that count as the other members on its links.
    Stream<Long> counted() {
        return Stream.concat(
                Stream.of(process),
                seen.stream().filter(each -> each.evidence == Evidence.COUNTED).map(Seen::process));
    }

    boolean isQuorum(long processes) {
        return 2 * processes > members.size();
    }

    /// All URLs that it names for any member.
    Stream<String> allUrls() {
        return Stream.of(
                        urls.stream(),
                        members.stream().flatMap(each -> each.urls.stream()),
                        seen.stream().map(Seen::url))
                .flatMap(each -> each);
    }
}
