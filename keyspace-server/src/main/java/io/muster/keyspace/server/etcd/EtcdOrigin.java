package io.muster.keyspace.server.etcd;

import io.muster.keyspace.server.log.DataDir;
import io.muster.keyspace.server.log.DataSettings;
import io.muster.keyspace.server.log.TakenOverDir;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.server.process.Reason;
import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.util.Optional;
import java.util.Properties;

/// The etcd that wrote a data directory. It is saved at the takeover, so it outlives etcd's own files.
///
/// @param version the version of its cluster, as 304 for etcd 3.4 and 4 for etcd 0.4
public record EtcdOrigin(int version) {
    static final EtcdOrigin V04 = new EtcdOrigin(4);

    private static final String FORMAT = "1";

    /// Reads the origin without writing or locking anything; etcd may be running. This reads all of etcd's log
    /// unless the origin was saved.
    ///
    /// @return empty when no etcd wrote the directory, or an earlier release took it over and etcd's files are gone
    /// @throws UnusableDataDir when the files cannot be read
    public static Optional<EtcdOrigin> of(DataSettings data) {
        try {
            Optional<String> saved = TakenOverDir.source(data.dataDir());
            return saved.isPresent() ? Optional.of(parse(saved.get())) : fromFiles(data);
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read data directory " + data.dataDir() + ": " + Reason.of(e), e);
        }
    }

    /// The version as people write it, such as `3.4`.
    public String versionText() {
        return version / 100 + "." + version % 100;
    }

    String toText() {
        return "format=" + FORMAT + "\nversion=" + version + "\n";
    }

    private static Optional<EtcdOrigin> fromFiles(DataSettings data) throws IOException {
        boolean isTakenOver = TakenOverDir.origin(data.dataDir()).isPresent();
        if (!isTakenOver && DataDir.isOurs(data.dataDir())) {
            return Optional.empty();
        }
        Optional<EtcdDirectory> directory = EtcdDirectory.find(data.dataDir(), data.walDir(), isTakenOver);
        if (directory.isEmpty()) {
            return V04Directory.find(data.dataDir()).map(_ -> V04);
        }
        return Optional.of(new EtcdOrigin(
                EtcdState.read(directory.get(), Instant.now(), true).replay().version()));
    }

    private static EtcdOrigin parse(String text) throws IOException {
        try {
            Properties values = new Properties();
            values.load(new StringReader(text));
            if (!FORMAT.equals(values.getProperty("format"))) {
                throw new IllegalArgumentException("its format is not " + FORMAT);
            }
            return new EtcdOrigin(Integer.parseInt(values.getProperty("version", "")));
        } catch (IllegalArgumentException e) {
            throw new IOException("muster/member/source is damaged: " + e.getMessage(), e);
        }
    }
}
