package io.muster.member;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.os.Reason;
import io.muster.member.cluster.Membership;
import io.muster.member.membership.VersionGuard;
import io.muster.member.peer.Residence;
import io.muster.member.replica.Machine;
import io.muster.member.replica.MemberSettings;
import io.muster.member.replica.RestoredStart;
import io.muster.storage.DataReplacement;
import io.muster.storage.Disk;
import io.muster.storage.MemberFiles;
import io.muster.storage.MemberIdentity;
import io.muster.storage.MeteredDisk;
import io.muster.storage.PendingAddresses;
import io.muster.storage.Precedence;
import io.muster.storage.ResidenceFile;
import io.muster.storage.Storage;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.util.List;

/// Opens the data directory of a starting member.
final class MemberStorage {
    private MemberStorage() {}

    /// @throws UnusableDataDir when the member cannot start from the directory
    static Storage open(MemberSettings settings, Machine machine, MeterRegistry meters) {
        if (settings.forceNewCluster()) {
            requireNoRepair(settings, machine);
            try (Storage storage = open(settings, machine, machine.disk())) {
                Storage.Recovered recovered = storage.recovered();
                if (recovered.lacking()
                        && recovered.entries().isEmpty()
                        && recovered.snapshot().isEmpty()) {
                    throw incomplete(settings);
                }
                RestoredStart.force(
                        storage,
                        machine.scheduler().random(),
                        settings.clock().instant(),
                        settings.raft().maxClusterVersion(),
                        settings.written() != null,
                        false);
                Residence.forced(storage.residence());
            } catch (IOException e) {
                throw new UnusableDataDir(
                        "cannot start a new cluster in " + settings.data().dataDir() + ": " + Reason.of(e), e);
            }
        }
        Disk disk = new MeteredDisk(machine.disk(), meters);
        Storage opened = open(settings, machine, disk);
        if (!RestoredStart.isFirst(opened)) {
            return opened;
        }
        try (opened) {
            opened.savePrecedence(Precedence.restored(settings.clock().instant()));
            RestoredStart.raiseTerm(opened, settings.clock().instant());
        } catch (IOException e) {
            throw new UnusableDataDir("cannot write to " + settings.data().dataDir() + ": " + Reason.of(e), e);
        }
        return open(settings, machine, disk);
    }

    // Before the storage is opened, which would set the files aside.
    private static void requireNoRepair(MemberSettings settings, Machine machine) {
        try (MemberFiles files = openFiles(settings, machine)) {
            if (DataReplacement.isUnderWay(files)) {
                throw incomplete(settings);
            }
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read " + Reason.of(settings.data().dataDir(), e), e);
        }
    }

    // Its empty cluster would fence the members that have the data.
    private static UnusableDataDir incomplete(MemberSettings settings) {
        return new UnusableDataDir(
                "--force-new-cluster refused: the member in " + settings.data().dataDir()
                        + " was being repaired or still joining, so it lacks data; force another member, or check with"
                        + " etcdctl recover what this one has");
    }

    static MemberFiles openFiles(MemberSettings settings, Machine machine) {
        Membership membership = settings.membership();
        MemberIdentity wanted = new MemberIdentity(
                membership.clusterId(), membership.self().id(), membership.members(), membership.founders());
        return machine.files().open(settings.data().dataDir(), settings.data().walDir(), wanted);
    }

    private static Storage open(MemberSettings settings, Machine machine, Disk disk) {
        MemberFiles files = openFiles(settings, machine);
        try {
            VersionGuard.check(
                    files.identity(), settings.raft(), settings.data().dataDir());
            return Storage.open(files, disk, machine.segments(), settings.data().retention());
        } catch (RuntimeException e) {
            closeAfter(e, files);
            throw e;
        }
    }

    /// @param isNew see [Residence#open]
    static Residence residence(
            MemberSettings settings,
            Machine machine,
            ResidenceFile file,
            MemberIdentity identity,
            PendingAddresses pending,
            boolean isNew) {
        List<String> advertised = settings.membership().self().peerUrls();
        List<String> listed = identity.members().stream()
                .filter(member -> member.id() == identity.memberId())
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        return Residence.open(file, advertised, isNew, machine.network()::localAddresses)
                .startedWith(
                        settings.namesPeers()
                                ? advertised
                                : pending.of(identity.memberId()).orElse(List.of()),
                        listed);
    }

    static void closeAfter(RuntimeException fault, AutoCloseable opened) {
        try {
            opened.close();
        } catch (Exception e) {
            fault.addSuppressed(e);
        }
    }
}
