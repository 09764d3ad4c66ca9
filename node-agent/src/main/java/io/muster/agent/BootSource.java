package io.muster.agent;

import io.muster.agent.datasource.CloudInit;
import io.muster.agent.datasource.ConfigDrive;
import io.muster.agent.datasource.Datasource;
import io.muster.agent.datasource.FetchFailed;
import io.muster.agent.datasource.FileSource;
import io.muster.agent.datasource.UrlSource;
import io.muster.cloudconfig.Scope;
import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides which user-data a boot applies, and how much of it belongs to cloud-init.
record BootSource(TargetSystem target) {
    /// Files that tools write for the agent alone, possibly after the boot.
    static final List<String> LOCAL_FILES =
            List.of("var/lib/coreos-vagrant/vagrantfile-user-data", "var/lib/coreos-install/user_data");

    record Choice(Datasource source, Scope scope) {}

    /// The choice, or empty when the machine has no user-data.
    Optional<Choice> choose(SourceOptions options) throws CommandFailed, IOException, InterruptedException {
        CloudInit cloudInit = new CloudInit(target.root());
        Optional<Datasource> found = options.isEmpty()
                ? firstWithData(Stream.concat(options.platformDefaults(target.root()).stream(), localFiles().stream())
                        .toList())
                : Optional.of(options.choose(null));
        if (found.isPresent()
                && (!cloudInit.isAvailable()
                        || options.scope().equals(Optional.of(Scope.ALL))
                        || wasAppliedWhole(found.get(), cloudInit)
                        || isUnseenDrive(found.get(), cloudInit))) {
            return Optional.of(new Choice(found.get(), options.scopeOf(found.get())));
        }
        if (!cloudInit.isAvailable()) {
            return Optional.empty();
        }
        Optional<Datasource> own = options.isEmpty() ? firstWithData(localFiles()) : found;
        if (own.isPresent() && !own.get().isEmpty() && isOnlyForMuster(own.get(), cloudInit)) {
            return Optional.of(new Choice(own.get(), options.scopeOf(own.get())));
        }
        // cloud-init may have read another drive than the one with the coreos section
        if (found.isPresent() && hasCoreos(found.get()) && (!options.isEmpty() || lacksCoreos(cloudInit))) {
            return Optional.of(new Choice(found.get(), Scope.COREOS));
        }
        return Optional.of(new Choice(cloudInit, options.scopeOf(cloudInit)));
    }

    /// Records the choice, so that a later installation of cloud-init does not change it.
    void remember(Choice choice) throws IOException {
        if (choice.scope() == Scope.ALL) {
            target.disk()
                    .writeSecret(
                            marker(),
                            Bytes.of(choice.source().name() + "\n"
                                    + new CloudInit(target.root()).instanceId().orElse("")));
        }
    }

    /// Carries over the decision of a release that knew no scopes, before its report is replaced.
    void migrate() throws IOException {
        Optional<BootReport> last = target.reports().last();
        if (last.isPresent()
                && last.get().run() == null
                && last.get().hasAppliedAnything()
                && target.disk().read(marker()).isEmpty()) {
            target.disk()
                    .writeSecret(
                            marker(),
                            Bytes.of(last.get().source() + "\n"
                                    + new CloudInit(target.root()).instanceId().orElse("")));
        }
    }

    /// A copy of the disk has another instance ID, and starts afresh.
    private boolean wasAppliedWhole(Datasource source, CloudInit cloudInit) throws IOException, InterruptedException {
        String recorded = target.disk().read(marker()).orElse("");
        String name = source.name() + "\n";
        return (recorded.equals(name)
                        || recorded.equals(name + cloudInit.instanceId().orElse("")))
                && !isOnlyForCloudInit(source);
    }

    /// Whether cloud-init only built the image: it is disabled now, and this drive is for another instance.
    private static boolean isUnseenDrive(Datasource source, CloudInit cloudInit) throws InterruptedException {
        try {
            return source instanceof ConfigDrive drive
                    && !cloudInit.isEnabled()
                    && drive.userData().length > 0
                    && !drive.instanceId().equals(cloudInit.instanceId())
                    && !Arrays.equals(drive.userData(), cloudInit.rawUserData())
                    && !isOnlyForCloudInit(drive);
        } catch (FetchFailed e) {
            return false;
        }
    }

    /// Applying such user-data again has only ever done damage.
    private static boolean isOnlyForCloudInit(Datasource source) throws InterruptedException {
        UserData data = FetchResult.from(source).data();
        Report report = data.report();
        return !hasCoreos(data)
                && (report.hasErrors()
                        || report.findings().stream().anyMatch(finding -> finding.code() == FindingCode.UNKNOWN_KEY));
    }

    private static boolean isOnlyForMuster(Datasource source, CloudInit cloudInit) throws InterruptedException {
        try {
            return (source instanceof FileSource || source instanceof UrlSource)
                    && (cloudInit.instanceId().isEmpty() || !Arrays.equals(source.userData(), cloudInit.rawUserData()));
        } catch (FetchFailed e) {
            // the boot reports it when it reads the source
            return true;
        }
    }

    private static boolean hasCoreos(Datasource source) throws InterruptedException {
        return hasCoreos(FetchResult.from(source).data());
    }

    private static boolean lacksCoreos(CloudInit cloudInit) throws InterruptedException {
        FetchResult stored = FetchResult.from(cloudInit);
        return cloudInit.instanceId().isEmpty() || (stored.userDataError().isEmpty() && !hasCoreos(stored.data()));
    }

    private static boolean hasCoreos(UserData data) {
        return data.documents().stream().anyMatch(CloudInit::mentionsCoreos);
    }

    private List<Datasource> localFiles() {
        return LOCAL_FILES.stream()
                .<Datasource>map(path -> new FileSource(target.root().resolve(path)))
                .toList();
    }

    /// The first source with data, or else the first that exists.
    private static Optional<Datasource> firstWithData(List<Datasource> sources) throws InterruptedException {
        Optional<Datasource> first = Optional.empty();
        for (Datasource source : sources) {
            if (source.isAvailable()) {
                if (!source.isEmpty()) {
                    return Optional.of(source);
                }
                first = first.or(() -> Optional.of(source));
            }
        }
        return first;
    }

    private String marker() {
        return target.workspace() + "/applied-whole";
    }
}
