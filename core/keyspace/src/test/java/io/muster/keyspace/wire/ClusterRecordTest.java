package io.muster.keyspace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.ClientChange;
import io.muster.keyspace.membership.ClientRecord;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.IssuedCertificate;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.membership.RepairGrant;
import io.muster.keyspace.membership.Revocations;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterRecordTest {
    private final Store store = new Store(10);

    @Test
    void versionIsTheMinimumNeverDecreasesAndTakesNoIndex() {
        report(Map.of(1L, 4, 2L, 3));
        assertEquals(3, store.cluster().version());

        report(Map.of(1L, 4, 3L, 2));
        assertEquals(3, store.cluster().version());
        assertEquals(Map.of(1L, 4, 3L, 2), store.cluster().supported());
        assertEquals(0, store.index());
    }

    @Test
    void snapshotFormatChangesOnlyWithTheRaise() {
        assertEquals(3, snapshot()[0]);

        report(Map.of(1L, 2, -1L, 3));

        assertEquals(4, snapshot()[0]);
        Store restored = new Store(10);
        restored.restore(SnapshotCodec.decode(snapshot()));
        assertEquals(store.cluster(), restored.cluster());
    }

    @Test
    void raiseToVersion3CannotOmitAStartedMember() {
        var started = new MemberInfo(2, "b", List.of("http://b:2380"), List.of("http://b:2379"));
        store.apply(new Entry(Instant.EPOCH, List.of(new Command.PublishMember(started))));

        report(Map.of(1L, 3));
        assertEquals(1, store.cluster().version());

        report(Map.of(1L, 3, 2L, 3));
        assertEquals(3, store.cluster().version());
    }

    @Test
    void oneMemberAtATimeHoldsTheGrantOfARepair() {
        report(Map.of(1L, 4, 2L, 4));
        RepairGrant first = new RepairGrant(1, -7);
        RepairGrant second = new RepairGrant(2, 8);

        apply(new Command.BeginRepair(first));
        apply(new Command.BeginRepair(second));
        apply(new Command.EndRepair(new RepairGrant(1, 6)));
        assertEquals(first, store.cluster().repair());
        assertEquals(6, snapshot()[0]);
        assertEquals(store.cluster(), SnapshotCodec.decode(snapshot()).cluster());

        apply(new Command.EndRepair(first));
        assertEquals(4, snapshot()[0]);
        apply(new Command.BeginRepair(second));
        assertEquals(second, store.cluster().repair());
        assertEquals(0, store.index());
    }

    @Test
    void modesMergeInAnyOrderAndOutliveTheCluster() {
        report(Map.of(1L, 4, 2L, 4));
        ClusterMode opened = new ClusterMode(ClusterMode.Source.DATA, 203, false, 203, false, true);
        ClusterMode migrated = new ClusterMode(ClusterMode.Source.DATA, 304, true, 304, true, false);
        ClusterMode inferred = new ClusterMode(ClusterMode.Source.SETTINGS, 305, false, 304, true, true);
        for (ClusterMode mode : List.of(inferred, opened, migrated, opened, inferred)) {
            apply(new Command.MergeMode(mode));
        }

        assertEquals(migrated, store.cluster().forNewCluster().mode());
        assertEquals(inferred, ClusterMode.DEFAULT.merge(inferred));
        assertEquals(7, snapshot()[0]);
        assertEquals(store.cluster(), SnapshotCodec.decode(snapshot()).cluster());
        assertEquals(0, store.index());
    }

    @Test
    void thePlanEndsWithItsClusterAndTheFirstTokenCredentialDoesNot() {
        report(Map.of(1L, 4));
        var member = new MemberInfo(-2, "", List.of("http://b:2380"), List.of());
        apply(new Command.Admit(new Admission(member, 0, 0, false, false, true, 3), List.of()));
        apply(new Command.SetTokenCredential("first"));
        apply(new Command.SetTokenCredential("second"));

        assertEquals(new MemberPlan(3, -2, 0, 0), store.cluster().plan());
        assertEquals(8, snapshot()[0]);
        assertEquals(store.cluster(), SnapshotCodec.decode(snapshot()).cluster());
        assertEquals(MemberPlan.NONE, store.cluster().forNewCluster().plan());
        assertEquals("first", store.cluster().forNewCluster().tokenCredential());
    }

    @Test
    void revocationsRiseWhileTheClockStandsAndOutliveTheCluster() {
        report(Map.of(1L, 4));
        apply(new Command.RevokeCertificates("app"));
        apply(new Command.RevokeCertificates("app"));

        assertEquals(
                Map.of("app", 2L), store.cluster().forNewCluster().revocations().generations());
        assertEquals(9, snapshot()[0]);
        assertEquals(store.cluster(), SnapshotCodec.decode(snapshot()).cluster());
        assertEquals(0, store.index());
    }

    @Test
    void revocationAfterARestoreCoversTheLostGenerations() {
        report(Map.of(1L, 4));
        byte[] backup = snapshot();
        Command revoke = new Command.RevokeCertificates("app");
        store.apply(new Entry(Instant.ofEpochSecond(100), List.of(revoke, revoke, revoke)));
        long lost = store.cluster().revocations().generation("app");

        store.restore(SnapshotCodec.decode(backup));
        store.apply(new Entry(Instant.ofEpochSecond(101), List.of(revoke)));

        assertTrue(store.cluster().revocations().generation("app") > lost);
    }

    @Test
    void clientRecordOutlivesTheCluster() {
        report(Map.of(1L, 5));
        var certificate = new IssuedCertificate("abcd", 7, Instant.ofEpochSecond(1), Instant.ofEpochSecond(2));
        apply(new Command.ChangeClients(new ClientChange.SetLimit("app", 100)));
        apply(new Command.ChangeClients(new ClientChange.SetLimit("gone", 1)));
        apply(new Command.ChangeClients(new ClientChange.SetLimit("gone", 0)));
        apply(new Command.ChangeClients(new ClientChange.RecordIssue("app", certificate)));
        apply(new Command.ChangeClients(new ClientChange.Reserve(List.of("/fleet"), true)));

        ClientRecord clients = store.cluster().forNewCluster().clients();
        assertEquals(Map.of("app", 100), clients.limits());
        assertEquals(Map.of("app", certificate), clients.issued());
        assertEquals(List.of("/fleet"), clients.reserved().directories());
        assertEquals(10, snapshot()[0]);
        assertEquals(store.cluster(), SnapshotCodec.decode(snapshot()).cluster());
        assertEquals(0, store.index());
    }

    @Test
    void lateInitialMemberDoesNotCloseWhatAnOperatorHasOpened() {
        report(Map.of(1L, 5));
        var initial = new Command.ChangeClients(new ClientChange.ReserveInitially(List.of("/fleet")));
        apply(new Command.ChangeClients(new ClientChange.Reserve(List.of("/own"), true)));
        apply(initial);
        assertEquals(
                List.of("/fleet", "/own"), store.cluster().clients().reserved().directories());

        apply(new Command.ChangeClients(new ClientChange.Reserve(List.of("/fleet", "/own"), false)));
        store.restore(SnapshotCodec.decode(snapshot()));
        apply(initial);
        assertEquals(List.of(), store.cluster().clients().reserved().directories());
    }

    @Test
    void fullListOfCertificatesReplacesOnlyAnExpiredOne() {
        ClientRecord clients = ClientRecord.NONE;
        for (int i = 0; i < ClientRecord.MAX_NAMES; i++) {
            clients = clients.apply(issue("app" + i, 0, i == 7 ? 10 : 100));
        }

        assertEquals(clients, clients.apply(issue("early", 5, 100)));
        ClientRecord later = clients.apply(issue("late", 20, 100));
        assertEquals(clients.issued().minus("app7"), later.issued().minus("late"));
        assertEquals(ClientRecord.MAX_NAMES, later.issued().size());
    }

    private static ClientChange issue(String name, long issued, long expires) {
        return new ClientChange.RecordIssue(
                name, new IssuedCertificate("abcd", 0, Instant.ofEpochSecond(issued), Instant.ofEpochSecond(expires)));
    }

    @Test
    void fullListOfRevocationsTakesOnlyKnownNames() {
        for (int i = 0; i < Revocations.MAX_NAMES; i++) {
            apply(new Command.RevokeCertificates("app" + i));
        }
        apply(new Command.RevokeCertificates("other"));
        apply(new Command.RevokeCertificates("app0"));

        assertEquals(0, store.cluster().revocations().generation("other"));
        assertEquals(2, store.cluster().revocations().generation("app0"));
    }

    private void apply(Command command) {
        store.apply(new Entry(Instant.EPOCH, List.of(command)));
    }

    private void report(Map<Long, Integer> supported) {
        store.apply(new Entry(Instant.EPOCH, List.of(new Command.SetVersions(supported))));
    }

    private byte[] snapshot() {
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.encode(store.image(), bytes::write);
        return bytes.toByteArray();
    }
}
