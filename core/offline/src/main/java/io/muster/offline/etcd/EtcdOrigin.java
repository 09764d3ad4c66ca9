package io.muster.offline.etcd;

import io.muster.common.os.Reason;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.store.StoreImage;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.EtcdFiles;
import io.muster.storage.MemberDir;
import io.muster.storage.TakenOverDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The etcd that wrote a data directory. It is saved at the takeover and in backups, so it outlives etcd's own files.
///
/// @param version the version of its cluster, as 304 for etcd 3.4 and 4 for etcd 0.4
/// @param v3 what its v3 store held, as in [V3Survey#text]; empty when it held nothing
/// @param complete whether that was imported too. This is format 2; takeovers of format 1 left it in etcd's files
/// @param jsonLog whether the members keep that etcd's JSON log, which releases before 0.5.0 did not. It is saved as a
///     leading zero of the version, which those releases ignore
public record EtcdOrigin(int version, Exposure exposure, String v3, boolean complete, boolean jsonLog) {
    /// The first version that logs JSON by default.
    public static final int JSON_BY_DEFAULT = 305;

    static final EtcdOrigin V04 = new EtcdOrigin(4, Exposure.NONE, "", false, false);

    private static final int V2_OFF_BY_DEFAULT = 304;
    private static final Pattern TEXT =
            Pattern.compile("format=([12])\nversion=(\\d{1,4})\nexposure=(NONE|V2_OFF|V3_AUTH|UNKNOWN)\nv3=(.*)\n");

    /// Why serving the v2 API may open what etcd kept closed.
    public enum Exposure {
        NONE,
        /// The v2 API was off by default, and has no data.
        V2_OFF,
        V3_AUTH,
        /// The v3 store cannot be read, so it may have authentication enabled.
        UNKNOWN
    }

    /// Reads the origin without writing or locking anything; etcd may be running. This reads all of etcd's log
    /// unless the origin was saved.
    ///
    /// @return empty when no etcd wrote the directory, or an earlier release took it over and etcd's files are gone
    /// @throws UnusableDataDir when the files cannot be read
    public static Optional<EtcdOrigin> of(DataSettings data) {
        Path dataDir = data.dataDir();
        try {
            Optional<EtcdOrigin> saved = saved(dataDir);
            if (saved.isPresent()) {
                return saved;
            }
            if (TakenOverDir.origin(dataDir).isPresent()) {
                // A member that has replaced the migrated one has nothing from etcd's files.
                return TakenOverDir.sourceOfEtcdsFiles(dataDir).isPresent()
                        ? Optional.empty()
                        : ofEarlierTakeover(data);
            }
            if (DataDir.isOurs(dataDir)) {
                return Optional.empty();
            }
            Optional<EtcdDirectory> directory = EtcdDirectory.find(dataDir, data.walDir(), false);
            if (directory.isEmpty()) {
                return V04Directory.find(dataDir).map(_ -> V04);
            }
            EtcdState state = EtcdState.read(directory.get(), Instant.now(), true);
            return Optional.of(of(state, V3Survey.of(directory.get(), state.lastV3Request())));
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read data directory " + dataDir + ": " + Reason.of(e), e);
        }
    }

    /// The etcd whose files are kept for a rollback, whether or not its member still exists.
    ///
    /// @throws UnusableDataDir when its description cannot be read
    public static Optional<EtcdOrigin> ofKeptFiles(Path dataDir) {
        Path kept = dataDir.resolve(EtcdFiles.KEPT);
        try {
            return EtcdFiles.source(dataDir).map(text -> parse(text)
                    .orElseThrow(() -> new UnusableDataDir(kept.resolve("source") + " is damaged; delete it, and"
                            + " choose the new cluster's mode with --compat")));
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read " + Reason.of(kept, e), e);
        }
    }

    /// The origin that a migration or a restore has saved. Reads none of etcd's files.
    public static Optional<EtcdOrigin> saved(Path dataDir) throws IOException {
        Optional<String> text = TakenOverDir.source(dataDir);
        return text.isPresent() ? Optional.of(parse(dataDir, text.get())) : Optional.empty();
    }

    /// Saves this as the origin of a Muster member.
    public void save(Path dataDir) throws IOException {
        TakenOverDir.saveSource(dataDir, toText());
    }

    /// The origin after a takeover that imports the v3 data if it can be read.
    static EtcdOrigin of(EtcdState state, V3Survey v3) throws IOException {
        Replay ahead = state.ahead();
        StoreImage image = ahead.image();
        // After `snapshot restore`, only the v3 store has the version.
        int version = Math.max(ahead.version(), v3.version());
        boolean usedV2 = image.root().size() > 0
                || !image.access().users().isEmpty()
                || image.history().stream().anyMatch(slot -> slot.event() != null);
        boolean isV2Off = version >= DbHead.WITHOUT_V2 || (version >= V2_OFF_BY_DEFAULT && !usedV2);
        return of(version, v3, isV2Off, version >= JSON_BY_DEFAULT)
                .withComplete(v3.problem().isEmpty() && (version >= 300 || !v3.isEmpty()));
    }

    /// The origin of a member that is restored from a snapshot of etcd, which has only v3 data.
    public static EtcdOrigin ofSnapshot(BoltFile snapshot) throws IOException {
        int version = Math.max(300, DbHead.version(snapshot));
        return new EtcdOrigin(
                version,
                version >= V2_OFF_BY_DEFAULT ? Exposure.V2_OFF : Exposure.NONE,
                "",
                true,
                version >= JSON_BY_DEFAULT);
    }

    /// The same origin with or without its v3 data.
    public EtcdOrigin withComplete(boolean isComplete) {
        return new EtcdOrigin(version, exposure, v3, isComplete, jsonLog);
    }

    /// Whether v3 data was left in etcd's files.
    public boolean lacksV3() {
        return !complete && !v3.isEmpty();
    }

    /// The version as people write it, such as `3.4`.
    public String versionText() {
        return version / 100 + "." + version % 100;
    }

    /// The warning about v3 data that only etcd's files hold; empty when there is none, or the files are gone.
    public Optional<String> v3Warning(Path dataDir) {
        Path kept = dataDir.resolve(EtcdFiles.KEPT);
        boolean isBeside = !MemberDir.of(dataDir).equals(MemberDir.in(dataDir))
                && Stream.of("member/snap/db", "member/wal")
                        .map(dataDir::resolve)
                        .anyMatch(Files::exists);
        boolean isGone = DataDir.isOurs(dataDir) && !isBeside && !Files.exists(kept);
        return !lacksV3() || isGone
                ? Optional.empty()
                : Optional.of(dataDir + " holds " + v3
                        + ", which was not imported; keep etcd's files, which a start moves to "
                        + kept
                        + (exposure == Exposure.UNKNOWN
                                ? ""
                                : ". To serve it, start a new cluster from a copy made by etcdctl backup"));
    }

    /// The warning that v3 clients need credentials, which etcd did not ask of them; empty when nothing changes.
    public Optional<String> v3LoginWarning(Access v2) {
        return complete && !v3.isEmpty() && v2.enabled() && exposure != Exposure.V3_AUTH
                ? Optional.of("only v2 authentication is enabled, so unlike etcd, Muster requires v2's root user from"
                        + " v3 clients; give them its password, or enable v3 authentication")
                : Optional.empty();
    }

    /// Why the v3 API needs `--enable-v3=true`; empty when it does not.
    public Optional<String> v3ClosedBecause() {
        return !lacksV3()
                ? Optional.empty()
                : Optional.of("the data directory comes from etcd " + versionText()
                        + ", whose v3 keys and users were not imported");
    }

    /// Why the v2 API needs `--enable-v2=true`; empty when it does not.
    public Optional<String> closedBecause() {
        // Such an etcd served v2 itself, and the imported users protect the rest.
        if (complete && version < V2_OFF_BY_DEFAULT) {
            return Optional.empty();
        }
        return switch (exposure) {
            case NONE -> Optional.empty();
            case V2_OFF ->
                Optional.of("etcd " + versionText()
                        + (version >= DbHead.WITHOUT_V2
                                ? " has no v2 API"
                                : " keeps the v2 API off by default and stored no v2 data here"));
            case V3_AUTH -> Optional.of("v3 authentication protected this etcd, and it does not apply to the v2 API");
            case UNKNOWN -> Optional.of("v3 authentication may have protected this etcd");
        };
    }

    String toText() {
        return "format=" + (complete ? 2 : 1) + "\nversion=" + (jsonLog ? "0" : "") + version + "\nexposure=" + exposure
                + "\nv3=" + v3 + "\n";
    }

    private static EtcdOrigin of(int version, V3Survey v3, boolean isV2Off, boolean jsonLog) {
        Exposure exposure = Exposure.NONE;
        if (!v3.problem().isEmpty()) {
            exposure = Exposure.UNKNOWN;
        } else if (v3.authEnabled()) {
            exposure = Exposure.V3_AUTH;
        } else if (isV2Off) {
            exposure = Exposure.V2_OFF;
        }
        return new EtcdOrigin(version, exposure, v3.text(), false, jsonLog);
    }

    // The member has served the v2 API since, and does not need etcd's files, so any of them may be gone.
    private static Optional<EtcdOrigin> ofEarlierTakeover(DataSettings data) throws IOException {
        EtcdDirectory directory = EtcdDirectory.list(data.dataDir(), data.walDir());
        if (directory.hasDb()) {
            V3Survey v3 = V3Survey.of(directory, V3Survey.UNKNOWN);
            return Optional.of(of(
                    v3.version() > 0 ? v3.version() : loggedVersion(directory).orElse(300), v3, false, false));
        }
        return directory.logs().isEmpty()
                ? V04Directory.find(data.dataDir()).map(_ -> V04)
                : loggedVersion(directory).map(version -> of(version, V3Survey.NONE, false, false));
    }

    private static Optional<Integer> loggedVersion(EtcdDirectory directory) {
        try {
            return directory.logs().isEmpty()
                    ? Optional.empty()
                    : Optional.of(EtcdState.read(directory, Instant.now(), true)
                            .replay()
                            .version());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Reads the saved form; empty when the text is something else.
    public static Optional<EtcdOrigin> parse(String text) {
        Matcher values = TEXT.matcher(text);
        return values.matches()
                ? Optional.of(new EtcdOrigin(
                        Integer.parseInt(values.group(2)),
                        Exposure.valueOf(values.group(3)),
                        values.group(4),
                        values.group(1).equals("2"),
                        values.group(2).matches("0\\d{3}")))
                : Optional.empty();
    }

    private static EtcdOrigin parse(Path dataDir, String text) throws Damage {
        return parse(text)
                .orElseThrow(() -> new Damage(
                        MemberDir.of(dataDir).resolve("source"),
                        "it is not in format 1 or 2; restore it, or delete it to read etcd's files again"));
    }
}
