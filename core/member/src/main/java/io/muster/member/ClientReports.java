package io.muster.member;

import io.muster.common.cluster.Feature;
import io.muster.member.membership.KnownMembers;
import io.muster.member.replica.MemberLinks;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/// Carries the reports of clients between members. It uses the links, because peer HTTP responds to anyone.
public final class ClientReports {
    private final MemberLinks links;
    private final KnownMembers known;
    private final boolean restarted;

    ClientReports(MemberLinks links, KnownMembers known, boolean restarted) {
        this.links = links;
        this.known = known;
        this.restarted = restarted;
    }

    /// Whether this member had data when it started, so that it may have served clients before.
    public boolean hasRestarted() {
        return restarted;
    }

    /// Whether a member is connected, but too old to be asked.
    public boolean isTooOld(long member) {
        int version = links.versionOf(member);
        return version != 0 && !Feature.CLIENT_REPORTS.isIn(version);
    }

    /// Completes within a few seconds; empty without a response.
    public CompletableFuture<Optional<String>> ask(long member, String question) {
        return Feature.CLIENT_REPORTS.isIn(links.versionOf(member))
                ? links.clientsOf(member, question)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    /// Sets what responds to the other members. It runs on a virtual thread.
    public void respondWith(UnaryOperator<String> responder) {
        known.reportClientsWith(responder);
    }
}
