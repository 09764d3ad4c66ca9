package io.muster.keyspace.server.etcd;

import io.muster.keyspace.server.log.DataDir;
import io.muster.keyspace.server.log.DataSettings;
import io.muster.keyspace.server.log.MemberDir;
import io.muster.keyspace.server.log.TakenOverDir;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.server.process.Reason;
import io.muster.keyspace.store.StoreImage;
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
/// @param v3 what its v3 store held, as in [V3Summary#text]; empty when it held nothing
public record EtcdOrigin(int version, Exposure exposure, String v3) {
    static final EtcdOrigin V04 = new EtcdOrigin(4, Exposure.NONE, "");

    private static final Pattern TEXT =
            Pattern.compile("format=1\nversion=(\\d{1,4})\nexposure=(NONE|V2_OFF|V3_AUTH|UNKNOWN)\nv3=(.*)\n");

    /// Why serving the v2 API may open what etcd kept closed.
    public enum Exposure {
        NONE,
        /// The v2 API was off by default, and only the v3 API has data.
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
                return ofEarlierTakeover(data);
            }
            if (DataDir.isOurs(dataDir)) {
                return Optional.empty();
            }
            Optional<EtcdDirectory> directory = EtcdDirectory.find(dataDir, data.walDir(), false);
            return directory.isPresent()
                    ? Optional.of(of(directory.get(), EtcdState.read(directory.get(), Instant.now(), true)))
                    : V04Directory.find(dataDir).map(_ -> V04);
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read data directory " + dataDir + ": " + Reason.of(e), e);
        }
    }

    static Optional<EtcdOrigin> saved(Path dataDir) throws IOException {
        Optional<String> text = TakenOverDir.source(dataDir);
        return text.isPresent() ? Optional.of(parse(dataDir, text.get())) : Optional.empty();
    }

    /// Saves this as the origin of a Muster member.
    public void save(Path dataDir) throws IOException {
        TakenOverDir.saveSource(dataDir, toText());
    }

    static EtcdOrigin of(EtcdDirectory directory, EtcdState state) throws IOException {
        StoreImage image = state.image();
        V3Summary v3 = V3Store.summarize(directory, state.lastV3Request());
        // After `snapshot restore`, only the v3 store has the version.
        int version = Math.max(state.replay().version(), v3.version());
        boolean usedV2 = image.root().size() > 0
                || !image.access().users().isEmpty()
                || image.history().stream().anyMatch(slot -> slot.event() != null);
        return of(version, v3, version >= 304 && !usedV2);
    }

    /// The version as people write it, such as `3.4`.
    public String versionText() {
        return version / 100 + "." + version % 100;
    }

    /// The warning about v3 data that only etcd's files hold; empty when there is none, or the files are gone.
    public Optional<String> v3Warning(Path dataDir) {
        boolean isBackup = MemberDir.of(dataDir).equals(MemberDir.in(dataDir));
        boolean hasFiles =
                Stream.of("member/snap/db", "member/wal").map(dataDir::resolve).anyMatch(Files::exists);
        boolean isGone = DataDir.isOurs(dataDir) && (isBackup || !hasFiles);
        return v3.isEmpty() || isGone
                ? Optional.empty()
                : Optional.of(dataDir + " holds " + v3 + "; Muster does not import v3 data, so keep etcd's"
                        + " files in " + dataDir.resolve("member"));
    }

    /// Why the v3 API needs `--enable-v3=true`; empty when it does not.
    public Optional<String> v3ClosedBecause() {
        return v3.isEmpty()
                ? Optional.empty()
                : Optional.of("the data directory comes from etcd " + versionText()
                        + ", whose v3 keys and users Muster does not import");
    }

    /// Why a start on the directory needs `--enable-v2=true`; empty when it does not.
    public Optional<String> closedBecause() {
        return switch (exposure) {
            case NONE -> Optional.empty();
            case V2_OFF ->
                Optional.of("etcd " + versionText() + " keeps the v2 API off by default and stored only v3 data here");
            case V3_AUTH -> Optional.of("v3 authentication protected this etcd, and it does not apply to the v2 API");
            case UNKNOWN -> Optional.of("v3 authentication may have protected this etcd");
        };
    }

    String toText() {
        return "format=1\nversion=" + version + "\nexposure=" + exposure + "\nv3=" + v3 + "\n";
    }

    private static EtcdOrigin of(int version, V3Summary v3, boolean isV2Off) {
        Exposure exposure = Exposure.NONE;
        if (!v3.problem().isEmpty()) {
            exposure = Exposure.UNKNOWN;
        } else if (v3.authEnabled()) {
            exposure = Exposure.V3_AUTH;
        } else if (isV2Off && !v3.isEmpty()) {
            exposure = Exposure.V2_OFF;
        }
        return new EtcdOrigin(version, exposure, v3.isEmpty() ? "" : v3.text());
    }

    // The member has served the v2 API since, and does not need etcd's files, so any of them may be gone.
    private static Optional<EtcdOrigin> ofEarlierTakeover(DataSettings data) throws IOException {
        EtcdDirectory directory = EtcdDirectory.list(data.dataDir(), data.walDir());
        if (Files.exists(directory.snap().resolve("db"))) {
            V3Summary v3 = V3Store.summarize(directory, V3Store.UNKNOWN);
            return Optional.of(of(
                    v3.version() > 0 ? v3.version() : loggedVersion(directory).orElse(300), v3, false));
        }
        return directory.logs().isEmpty()
                ? V04Directory.find(data.dataDir()).map(_ -> V04)
                : loggedVersion(directory).map(version -> of(version, V3Summary.NONE, false));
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
                        Integer.parseInt(values.group(1)), Exposure.valueOf(values.group(2)), values.group(3)))
                : Optional.empty();
    }

    private static EtcdOrigin parse(Path dataDir, String text) throws Damage {
        return parse(text)
                .orElseThrow(() -> new Damage(
                        MemberDir.of(dataDir).resolve("source"),
                        "it is not in format 1; restore it, or delete it to read etcd's files again"));
    }
}
