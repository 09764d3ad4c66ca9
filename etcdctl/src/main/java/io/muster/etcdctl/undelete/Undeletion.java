package io.muster.etcdctl.undelete;

import io.muster.backup.deletion.BackupWait;
import io.muster.backup.deletion.KeyPrefix;
import io.muster.backup.deletion.PastKeys;
import io.muster.backup.format.TimelineId;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.PastState;
import io.muster.client.ExitCode;
import io.muster.common.os.Reason;
import io.muster.etcdctl.migrate.V3Calls;
import io.muster.etcdctl.v3.GoText;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Tree;
import io.muster.mvcc.MvccView;
import io.muster.offline.BoltSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/// Puts back the keys of a past state. An API is contacted only if that state has keys under the prefix in it, so an
/// unused one stays unused and may be closed.
///
/// @param isTimelineNamed whether the user chose the timeline, which may then be another cluster's
public record Undeletion(
        Catalog catalog,
        boolean isTimelineNamed,
        KeyPrefix prefix,
        V2Connector v2,
        V3Calls v3,
        BoltSnapshot.Observer progress,
        Consumer<String> warnings) {
    /// Makes the first contact with the v2 API.
    public interface V2Connector {
        V2Calls connect(Key prefix) throws KeyspaceFailure;
    }

    public ExitCode run(PastState past, UndeleteReport report) {
        Tree.Directory root = past.stores().v2().root();
        Tree selected = prefix.in(root);
        boolean inV2 = selected != null
                && !(prefix.path().orElseThrow().isRoot()
                        && selected instanceof Tree.Directory all
                        && all.children().isEmpty());
        try (MvccView view = past.stores().v3().view()) {
            var keys = new PastKeys(view, prefix);
            boolean inV3 = !keys.page(null, 1).isEmpty();
            if (!inV2 && !inV3) {
                warnings.accept("no key under " + GoText.quote(prefix.text())
                        + " existed then; without --time and --revision, this command lists the deletions");
            }
            if (inV3) {
                inV3(past, keys, report);
            }
            if (inV2) {
                inV2(past, root, report);
            }
        } catch (InterruptedException e) {
            report.error("interrupted");
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            report.error(Thread.interrupted() ? "interrupted" : Reason.of(e));
        }
        return report.finish();
    }

    private void inV3(PastState past, PastKeys keys, UndeleteReport report) throws IOException, InterruptedException {
        try {
            var cluster = new V3Requests(v3);
            long id = cluster.require(StatusRequest.getDefaultInstance(), StatusResponse.class)
                    .getHeader()
                    .getClusterId();
            TimelineId timeline = past.inventory().id();
            requireBackupOf(id, timeline, "v3");
            boolean continued = id == timeline.cluster()
                    && BackupWait.ofNewest(catalog).inventory().id().equals(timeline);
            new V3Undelete(cluster, keys, new LeaseCheck(cluster, past, keys, continued, progress), report).run();
        } catch (KeyspaceFailure e) {
            report.error("cannot put back the v3 keys: " + e.getMessage());
        }
    }

    private void inV2(PastState past, Tree.Directory root, UndeleteReport report) throws InterruptedException {
        try {
            V2Calls cluster = v2.connect(prefix.path().orElseThrow());
            requireBackupOf(cluster.clusterId(), past.inventory().id(), "v2");
            new V2Undelete(cluster, report).run(root, prefix);
        } catch (KeyspaceFailure e) {
            report.error("cannot put back the v2 keys: " + e.getMessage());
        }
    }

    // A restore changes the cluster's ID, but the restored cluster continues at the same URL.
    private void requireBackupOf(long cluster, TimelineId timeline, String api) throws KeyspaceFailure {
        if (cluster == timeline.cluster()) {
            return;
        }
        String mismatch = "the endpoints belong to the cluster " + Long.toHexString(cluster)
                + ", but the backup is of the cluster " + Long.toHexString(timeline.cluster());
        if (!isTimelineNamed
                && catalog.timelines().stream().noneMatch(each -> each.id().cluster() == cluster)) {
            throw new KeyspaceFailure(
                    mismatch + "; check --endpoints and --backup-url, or confirm the copy with --timeline " + timeline);
        }
        warnings.accept(api + ": " + mismatch);
    }
}
