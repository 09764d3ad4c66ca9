package io.muster.keyspace.membership;

import java.util.Comparator;
import java.util.List;

/// The client URLs of a cluster's members. One that several advertise, such as a load balancer's, identifies none.
public record ClientUrls(List<MemberInfo> members) {
    /// Why a response without an ID does not count.
    public static final String ANONYMOUS =
            "several members advertise this URL, and the response does not show which one sent it";

    // A balancer that chooses at random misses a given member in all of them about once in 3,000 times.
    private static final int ATTEMPTS_PER_MEMBER = 8;

    /// The URLs that several members advertise, sorted.
    public List<String> shared() {
        return members.stream()
                .flatMap(member -> member.clientUrls().stream())
                .filter(this::isShared)
                .distinct()
                .sorted()
                .toList();
    }

    public boolean isShared(String url) {
        return advertisers(url) > 1;
    }

    /// A member's URLs, the shared ones last.
    public List<String> ownFirst(MemberInfo member) {
        return member.clientUrls().stream()
                .sorted(Comparator.comparing(this::isShared))
                .toList();
    }

    /// The URLs that only this member advertises; if there are none, its shared ones.
    public List<String> mostSpecific(MemberInfo member) {
        List<String> own =
                member.clientUrls().stream().filter(url -> !isShared(url)).toList();
        return own.isEmpty() ? member.clientUrls() : own;
    }

    /// How many connections to a URL to try while other members respond there.
    public int attempts(MemberInfo member, String url) {
        return mostSpecific(member).contains(url) ? attempts(url) : 1;
    }

    /// The same for a command that must reach the member even if only a load balancer leads there.
    public int attempts(String url) {
        return isShared(url) ? ATTEMPTS_PER_MEMBER * advertisers(url) : 1;
    }

    /// Why the response of another member does not count.
    public static String otherResponder(String responder, MemberInfo expected) {
        return "member " + responder.replaceAll("\\p{Cc}", " ") + " responds there instead of member "
                + expected.hexId();
    }

    private int advertisers(String url) {
        return (int) members.stream()
                .filter(member -> member.clientUrls().contains(url))
                .count();
    }
}
