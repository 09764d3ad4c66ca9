package io.muster.keyspace.server.token;

import static io.muster.keyspace.server.token.OwnCluster.Role.LEADER;
import static io.muster.keyspace.server.token.OwnCluster.Role.LEADERLESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.common.heartbeat.SignedHeartbeat;
import io.muster.common.secret.SigningKey;
import io.muster.common.tls.TlsRefusal;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.cluster.TokenCredential;
import io.muster.member.token.Announcements;
import io.muster.member.token.PublicationRules;
import io.muster.member.token.TokenFailure.Kind;
import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenState;
import io.muster.member.token.TokenValue;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What a member does with each state of its token.
class TokenPlanTest {
    private static final String TOKEN = "token";
    private static final TokenCredential OWN = TokenCredential.generate(new SecureRandom());
    private static final TokenCredential OTHER = TokenCredential.generate(new SecureRandom());
    private static final InitialCluster INITIAL = InitialCluster.parse("a=http://a:1,b=http://b:1,c=http://c:1", TOKEN);
    private static final InitialCluster STRANGERS =
            InitialCluster.parse("x=http://x:1,y=http://y:1,z=http://z:1", TOKEN);
    private static final long ID = INITIAL.clusterId();
    private static final long HISTORY = 11;
    private static final MemberInfo A = INITIAL.members().getFirst();
    private static final List<MemberInfo> SUCCESSORS = List.of(at(1, "d"), at(2, "e"), at(3, "f"));
    private static final TokenState LOST = TokenState.of(List.of());

    @Test
    void lostTokenGetsTheOriginalRegistrationsWhileTheyGiveTheClustersId() {
        assertEquals(INITIAL.members(), claimed(own(LEADER, INITIAL.members()), LOST));
    }

    @Test
    void noMachineFindsItselfAmongOtherRegistrations() {
        List<MemberInfo> members = List.of(A, at(1, "d"), at(2, "e"), at(3, "f"));

        List<MemberInfo> registered = claimed(own(LEADER, members), LOST);

        assertEquals(
                List.of("a", "d", "e"),
                registered.stream().map(MemberInfo::name).toList());
        for (MemberInfo member : registered) {
            long derived =
                    InitialCluster.member("new", member.peerUrls(), TOKEN).id();
            assertTrue(registered.stream().noneMatch(other -> other.id() == derived));
        }
    }

    @Test
    void tokenThatWaitsIsClaimedOnlyWithALeaderOrProofOfOrigin() {
        TokenState waiting = token(STRANGERS.members().subList(0, 2));

        assertInstanceOf(PublisherStep.Claim.class, next(own(LEADER, SUCCESSORS), waiting));
        assertInstanceOf(PublisherStep.Claim.class, next(own(LEADERLESS, INITIAL.members()), waiting));
        assertInstanceOf(PublisherStep.Claim.class, next(own(LEADERLESS, SUCCESSORS), LOST));
        assertEquals(Kind.UNKNOWN, reported(own(LEADERLESS, SUCCESSORS), waiting));
    }

    @Test
    void directoryWithOtherDataIsNotClaimed() {
        TokenState data = TokenState.of(List.of(new TokenValue(new TokenKey("motd"), "a=b", 1)));
        var step = assertInstanceOf(PublisherStep.Claim.class, next(own(LEADER, SUCCESSORS), data));

        assertEquals(
                Kind.FORBIDDEN,
                new PublicationRules(data)
                        .claim(OWN.sign(step.claim().lines()))
                        .orElseThrow()
                        .kind());
    }

    @Test
    void tokenOfSomeoneElseIsOnlyReported() {
        OwnCluster own = own(LEADER, INITIAL.members());

        assertEquals(Kind.FORBIDDEN, reported(own, token(STRANGERS.members())));
        assertEquals(Kind.FORBIDDEN, reported(own, token(List.of(), published(OTHER, 7, SUCCESSORS))));
        assertEquals(Kind.FORBIDDEN, reported(own, token(INITIAL.members(), published(OTHER, ID, SUCCESSORS))));
    }

    @Test
    void oldBackupIsUpdatedAfterAllInitialMembersAreGone() {
        TokenState older = token(INITIAL.members(), published(OWN, ID, INITIAL.members()));

        assertInstanceOf(PublisherStep.Publish.class, next(own(LEADER, SUCCESSORS), token(INITIAL.members())));
        assertInstanceOf(PublisherStep.Publish.class, next(own(LEADER, SUCCESSORS), older));
        assertEquals(new PublisherStep.Done(), next(own(LEADERLESS, SUCCESSORS), older));
    }

    @Test
    void restoredCopyWaitsUntilTheOriginalHasStopped() {
        var plan = new TokenPlan(
                own(LEADER, SUCCESSORS), token(INITIAL.members(), published(OWN, 7, INITIAL.members())), TOKEN);
        String url = A.peerUrls().getFirst();

        assertEquals(List.of("http://a:1", "http://b:1", "http://c:1"), plan.rivals(plan.next()));
        assertTrue(objects(plan, responding(7, A, INITIAL.members())));
        assertTrue(objects(plan, new PeerProbe.Unknown(url, "no response in time")));
        assertTrue(objects(plan, new PeerProbe.RefusedByTls(url, new TlsRefusal.UnknownCa(true), "another CA")));
        assertFalse(objects(plan, new PeerProbe.Unreachable(url, "connection refused")));
        assertFalse(objects(plan, responding(8, A, INITIAL.members())));
    }

    @Test
    void forcedCopyDoesNotDisplaceTheOriginal() {
        var plan = new TokenPlan(
                own(LEADER, List.of(moved("copy"))),
                token(INITIAL.members(), published(OWN, ID, INITIAL.members())),
                TOKEN);

        assertEquals(3, plan.rivals(plan.next()).size());
        assertTrue(objects(plan, responding(ID, A, INITIAL.members())));
        assertFalse(objects(plan, responding(ID, A, List.of(moved("copy")))));
    }

    @Test
    void movedMemberAnnouncesItselfOnceAndGetsTheOthersAddresses() {
        MemberInfo other = at(INITIAL.members().getLast().id(), "c2");
        var plan = new TokenPlan(movedTo("a2"), announced(other), TOKEN);

        assertEquals(new PublisherStep.Announce(new Announcements(ID, 2, List.of(other, moved("a2")))), plan.next());
        assertEquals(List.of("http://c2:1", "http://a:1", "http://b:1", "http://c:1"), plan.hints());
        assertEquals(new PublisherStep.Done(), next(movedTo("a2"), announced(other, moved("a2"))));
    }

    @Test
    void cloneDoesNotDisplaceTheAnnouncedOriginal() {
        var plan = new TokenPlan(movedTo("clone"), announced(moved("old"), moved("a2")), TOKEN);

        assertEquals(
                new PublisherStep.Announce(new Announcements(ID, 2, List.of(moved("a2"), moved("clone")))),
                plan.next());
        assertEquals(List.of("http://old:1", "http://a2:1"), plan.rivals(plan.next()));
        assertTrue(objects(plan, responding(ID, moved("a2"), INITIAL.members())));
    }

    @Test
    void memberRemovesItsOwnAnnouncementsAndThoseOfRemovedMembers() {
        MemberInfo other = at(INITIAL.members().getLast().id(), "c2");

        assertEquals(
                new PublisherStep.Announce(new Announcements(ID, 2, List.of(other))),
                next(own(LEADER, INITIAL.members()), announced(moved("a2"), other, at(9, "removed"))));
    }

    @Test
    void forgedAnnouncementsGiveNoHints() {
        String forged = OTHER.sign(new Announcements(ID, 1, List.of(moved("evil"))).lines());
        TokenState state = token(
                INITIAL.members(), published(OWN, ID, INITIAL.members()), new TokenValue(TokenKey.MOVED, forged, 9));

        assertFalse(new TokenPlan(movedTo("a2"), state, TOKEN).hints().contains("http://evil:1"));
    }

    @Test
    void publicationThatOnlyNamesTheClustersKeyGivesNoHints() {
        String forged = OTHER.sign(new PublishedCluster(ID, 2, OWN.key(), List.of(moved("evil"))));
        TokenState state = token(
                INITIAL.members(),
                new TokenValue(TokenKey.CLUSTER, forged, 8),
                announced(moved("a3")).moved());

        assertEquals(List.of("http://a3:1"), new TokenPlan(movedTo("a2"), state, TOKEN).hints());
    }

    @Test
    void supersededClusterLeavesTheTokenToItsSuccessor() {
        TokenState state = token(INITIAL.members(), published(OWN, ID, SUCCESSORS), heartbeat(12, HISTORY, OWN));

        assertEquals(Kind.FORBIDDEN, reported(own(LEADER, INITIAL.members()), state));
        assertEquals(List.of(), new TokenPlan(own(LEADER, INITIAL.members()), state, TOKEN).hints());
    }

    @Test
    void successorPublishesWhateverRunsAtTheOldAddressesAndEvenWithANewCredential() {
        for (TokenCredential old : List.of(OWN, OTHER)) {
            TokenState state =
                    token(INITIAL.members(), published(old, ID, INITIAL.members()), heartbeat(HISTORY, 10, OWN));
            var plan = new TokenPlan(own(LEADER, SUCCESSORS), state, TOKEN);

            var step = assertInstanceOf(PublisherStep.Publish.class, plan.next());
            assertEquals(List.of(), plan.rivals(step));
            assertEquals(
                    Optional.empty(),
                    new PublicationRules(state)
                            .publish(plan.own().sign(step.cluster().lines())));
        }
    }

    private static TokenValue heartbeat(long history, long superseded, TokenCredential signer) {
        var heartbeat = new ClusterHeartbeat(
                ID,
                history,
                1,
                Duration.ofMinutes(1),
                true,
                Instant.EPOCH,
                1,
                3,
                List.of(),
                List.of(superseded),
                List.of());
        return new TokenValue(
                TokenKey.HEARTBEAT, SignedHeartbeat.write(heartbeat, "", List.of(new SigningKey(signer.text()))), 10);
    }

    private static MemberInfo at(long id, String host) {
        return new MemberInfo(id, host, List.of("http://" + host + ":1"), List.of());
    }

    private static MemberInfo moved(String host) {
        return at(A.id(), host);
    }

    private static OwnCluster own(OwnCluster.Role role, List<MemberInfo> members) {
        return new OwnCluster(ID, HISTORY, members, 3, OWN, role, members.getFirst(), false);
    }

    private static OwnCluster movedTo(String host) {
        return new OwnCluster(ID, HISTORY, INITIAL.members(), 3, OWN, LEADERLESS, moved(host), true);
    }

    private static TokenValue published(TokenCredential credential, long clusterId, List<MemberInfo> members) {
        return new TokenValue(
                TokenKey.CLUSTER, credential.sign(new PublishedCluster(clusterId, 1, credential.key(), members)), 8);
    }

    private static TokenState announced(MemberInfo... entries) {
        String text = OWN.sign(new Announcements(ID, 1, List.of(entries)).lines());
        return token(INITIAL.members(), published(OWN, ID, INITIAL.members()), new TokenValue(TokenKey.MOVED, text, 9));
    }

    private static TokenState token(List<MemberInfo> registered, TokenValue... more) {
        List<TokenValue> values = new ArrayList<>(List.of(more));
        values.add(new TokenValue(TokenKey.SIZE, "3", 1));
        registered.forEach(
                member -> values.add(new TokenValue(new TokenKey(member.hexId()), InitialCluster.format(member), 2)));
        return TokenState.of(values);
    }

    private static PeerProbe responding(long clusterId, MemberInfo member, List<MemberInfo> members) {
        return new PeerProbe.Responding(
                member.peerUrls().getFirst(),
                new RunningCluster(clusterId, members, List.of(), 5, member.id(), member.id(), ClusterMode.UNSET, 0));
    }

    private static boolean objects(TokenPlan plan, PeerProbe probe) {
        return plan.objection(plan.next(), List.of(probe)).isPresent();
    }

    private static PublisherStep next(OwnCluster own, TokenState state) {
        return new TokenPlan(own, state, TOKEN).next();
    }

    private static Kind reported(OwnCluster own, TokenState state) {
        return assertInstanceOf(PublisherStep.Report.class, next(own, state))
                .failure()
                .kind();
    }

    private static List<MemberInfo> claimed(OwnCluster own, TokenState state) {
        var step = assertInstanceOf(PublisherStep.Claim.class, next(own, state));
        assertEquals(
                Optional.empty(),
                new PublicationRules(state).claim(OWN.sign(step.claim().lines())));
        return step.claim().registrations();
    }
}
