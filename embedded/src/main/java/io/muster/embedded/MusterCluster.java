package io.muster.embedded;

import io.muster.common.os.Reason;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.http.server.FileDescriptors;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.storage.DataDir;
import io.muster.storage.RemovalMark;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster of real Muster members in this JVM, on loopback. It serves etcd's v2 and v3 APIs, and is thread-safe.
///
/// ```java
/// try (MusterCluster cluster = MusterCluster.builder().members(3).start()) {
///     List<URI> endpoints = cluster.clientUrls();
///     cluster.leader().stop();
/// }
/// ```
public final class MusterCluster implements AutoCloseable {
    private final ClusterDirectory directory;
    private final Duration timeout;
    private final List<MusterMember> members = new CopyOnWriteArrayList<>();
    private volatile @Nullable Path caFile;
    private volatile boolean closed;
    // Set last, so that the caller can repeat a close() that an Error has ended.
    private boolean released;

    private MusterCluster(ClusterDirectory directory, Duration timeout) {
        this.directory = directory;
        this.timeout = timeout;
    }

    /// {@return a builder for one member with free ports, a temporary directory and no TLS}
    public static Builder builder() {
        return new Builder();
    }

    /// {@return the members from `m1` on, including stopped ones, except those removed before the cluster was started}
    public List<MusterMember> members() {
        return List.copyOf(members);
    }

    /// {@return the client URL of each member, in the order of the members}
    public List<URI> clientUrls() {
        return members.stream().map(MusterMember::clientUrl).toList();
    }

    /// {@return the PEM file with the certificate that clients must trust}
    ///
    /// @throws IllegalStateException unless the cluster was built with [Builder#tls()]
    public Path caFile() {
        Path file = caFile;
        if (file == null) {
            throw new IllegalStateException("the cluster has no generated certificate; build it with tls()");
        }
        return file;
    }

    /// Waits for a leader that a quorum confirms.
    ///
    /// @return a member that is neither stopped nor cut off
    /// @throws MusterException after the timeout, or for a [fault][MusterMember#fault()]
    /// @throws IllegalStateException if the cluster is closed
    public MusterMember leader() {
        return await(() -> members.stream()
                .filter(member -> member.claimsLeadership() && member.hasQuorum() && member.claimsLeadership())
                .findFirst());
    }

    /// Waits until there is a leader, and each member that is neither stopped nor isolated has caught up with it.
    ///
    /// @throws MusterException after the timeout, or for a [fault][MusterMember#fault()]
    /// @throws IllegalStateException if the cluster is closed
    public void awaitReady() {
        var _ = await(() -> Optional.of(
                        members.stream().filter(MusterMember::isAvailable).toList())
                .filter(MusterCluster::areReady));
    }

    /// Stops all members, and deletes a temporary directory. Further calls have no effect.
    ///
    /// @throws MusterException afterwards, for an unreported [fault][MusterMember#fault()]
    @Override
    public void close() {
        close(/* startFailed= */ false);
    }

    private synchronized void close(boolean startFailed) {
        if (released) {
            return;
        }
        closed = true;
        List<MusterException> failures = new ArrayList<>();
        // The leader goes last, so that nobody is elected meanwhile.
        List<MusterMember> leaders =
                members.stream().filter(MusterMember::claimsLeadership).toList();
        for (MusterMember member :
                members.stream().sorted(Comparator.comparing(leaders::contains)).toList()) {
            try {
                member.close();
            } catch (MusterException e) {
                failures.add(e);
            }
        }
        try (directory) {
            if (startFailed) {
                directory.discardIfNew();
            }
        } catch (IOException e) {
            failures.add(new MusterException("cannot delete the cluster's files: " + Reason.of(e), e));
        }
        released = true;
        if (!failures.isEmpty()) {
            MusterException first = failures.removeFirst();
            failures.forEach(first::addSuppressed);
            throw first;
        }
    }

    // A member that was removed while it was stopped learns that from the others, and stops during the start.
    private void dropRemovedMembers() {
        for (MusterMember member : members()) {
            if (!member.isRunning()) {
                member.close();
                members.remove(member);
            }
        }
    }

    // A majority becomes ready without the others. Only its log tells whether those were removed.
    private void requireInitialMembers() {
        MusterMember first = members.getFirst();
        List<Long> initial =
                DataDir.inspect(first.dataDirectory()).orElseThrow().founders();
        List<String> missing = first.view().members().stream()
                .filter(listed -> initial.contains(listed.id()))
                .filter(listed -> members.stream().noneMatch(own -> own.view().id() == listed.id()))
                .map(listed -> listed.name().isEmpty() ? listed.peerUrls().getFirst() : listed.name())
                .toList();
        if (!missing.isEmpty()) {
            throw new MusterException("the cluster also has the members " + missing
                    + "; move their directories back and set the original number, or run etcdctl recover");
        }
    }

    private static boolean areReady(List<MusterMember> available) {
        return !available.isEmpty()
                && available.stream().allMatch(member -> available.stream().allMatch(member::lists))
                && available.stream().allMatch(MusterMember::isCaughtUp);
    }

    private <T> T await(Supplier<Optional<T>> attempt) {
        return Waits.until(
                timeout,
                () -> {
                    if (closed) {
                        throw new IllegalStateException("the cluster is closed; start a new one");
                    }
                    members.forEach(MusterMember::reportFault);
                    Optional<T> result = attempt.get();
                    // Restored members have no history ID before they run.
                    Lineage.requireSame(members.stream()
                            .filter(MusterMember::isAvailable)
                            .map(MusterMember::lineage)
                            .toList());
                    return result;
                },
                () -> members.stream().allMatch(MusterMember::isAvailable)
                        ? "all of " + members
                                + " run, but are not ready; see their log for the cause, such as a full disk, missing members or a restore or readdress of only some members, or raise the builder's timeout()"
                        : "no quorum among " + members
                                + "; restart or reconnect a majority, or raise the builder's timeout()");
    }

    /// The options of a cluster. A builder can start any number of clusters.
    public static final class Builder {
        private static final int MAX_MEMBERS = 9;

        private final NavigableMap<Integer, ServerFlags> memberFlags = new TreeMap<>();
        private ServerFlags flags = ServerFlags.NONE;
        private int count = 1;
        private @Nullable Path directory;
        private boolean tls;
        private Duration timeout = Duration.ofMinutes(1);

        private Builder() {}

        /// Sets the number of members.
        ///
        /// @param count from 1, the default, to 9
        /// @return this builder
        public Builder members(int count) {
            if (count < 1 || count > MAX_MEMBERS) {
                throw new IllegalArgumentException("members(" + count + ") is out of range; use 1 to " + MAX_MEMBERS);
            }
            this.count = count;
            return this;
        }

        /// Keeps the data after the cluster is closed. A later cluster with this directory and the same number of
        /// members has the same data and ports.
        ///
        /// @param directory created if it is missing; each member has a subdirectory in it
        /// @return this builder
        public Builder directory(Path directory) {
            this.directory = Objects.requireNonNull(directory, "directory");
            return this;
        }

        /// Serves clients over TLS, with a generated certificate; see [MusterCluster#caFile()]. For your own
        /// certificate, pass the flags `--cert-file` and `--key-file` instead.
        ///
        /// @return this builder
        public Builder tls() {
            tls = true;
            return this;
        }

        /// Adds flags of the `etcd` program to all members. The last value of a flag counts.
        ///
        /// @param flags each in the form `--name=value` or `--name`
        /// @return this builder
        /// @throws IllegalArgumentException for a flag that the builder sets itself
        public Builder flags(String... flags) {
            this.flags = this.flags.and(ServerFlags.parse(flags));
            return this;
        }

        /// Adds flags to one member, such as `--listen-client-urls` for a fixed port. They override the common ones.
        ///
        /// @param index 0 for `m1`, 1 for `m2` and so on
        /// @param flags as for [#flags(String...)]
        /// @return this builder
        public Builder memberFlags(int index, String... flags) {
            memberFlags.merge(index, ServerFlags.parse(flags), ServerFlags::and);
            return this;
        }

        /// Sets how long [#start()], [MusterCluster#leader()] and [MusterCluster#awaitReady()] wait for a quorum.
        ///
        /// @param timeout one minute by default
        /// @return this builder
        public Builder timeout(Duration timeout) {
            if (!timeout.isPositive()) {
                throw new IllegalArgumentException("timeout(" + timeout + ") is out of range; use a positive duration");
            }
            this.timeout = timeout;
            return this;
        }

        /// Starts the members, and waits until each has a quorum. After a failure, nothing keeps running.
        ///
        /// @return the cluster, which the caller must close
        /// @throws IllegalArgumentException for an unknown flag or an invalid value
        /// @throws MusterException if a member cannot start, such as on a port that is in use
        public MusterCluster start() {
            if (memberFlags.lowerKey(0) != null || memberFlags.ceilingKey(count) != null) {
                throw new IllegalArgumentException(
                        "memberFlags() got the indexes " + memberFlags.keySet() + "; use 0 to " + (count - 1));
            }
            HostCheck.verify();
            try {
                MusterCluster cluster = new MusterCluster(new ClusterDirectory(directory), timeout);
                try {
                    withoutRemoved(configure(cluster)).forEach(config -> cluster.members.add(new MusterMember(config)));
                    cluster.awaitReady();
                    cluster.dropRemovedMembers();
                    cluster.requireInitialMembers();
                    return cluster;
                } catch (IOException | UnusableTls | RuntimeException | Error e) {
                    try {
                        cluster.close(/* startFailed= */ true);
                    } catch (MusterException later) {
                        e.addSuppressed(later);
                    }
                    throw e;
                }
            } catch (IOException | UnusableTls | UnusableDataDir e) {
                throw new MusterException("cannot start the cluster: " + Reason.of(e), e);
            }
        }

        // If no other member is left, the start of a removed one reports the reason.
        private static List<ServerConfig> withoutRemoved(List<ServerConfig> configs) {
            List<ServerConfig> remaining = configs.stream()
                    .filter(config -> config.forceNewCluster() || !RemovalMark.isSet(config.dataDir()))
                    .toList();
            return remaining.isEmpty() ? configs : remaining;
        }

        private List<ServerConfig> configure(MusterCluster cluster) throws IOException, UnusableTls {
            String peerScheme = flagsOf(0).peerScheme();
            List<ClusterDirectory.Seat> seats = cluster.directory.reserve(count, peerScheme);
            List<ServerConfig> configs = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                ServerFlags own = flagsOf(i);
                if (!own.peerScheme().equals(peerScheme)) {
                    throw new IllegalArgumentException("only some members have peer TLS; set it for all or for none");
                }
                if (tls) {
                    TlsFiles files = cluster.directory.certificate();
                    cluster.caFile = files.certificate();
                    own = own.withCertificate(files);
                }
                configs.add(own.config(
                        seats.get(i), seats, FileDescriptors.ofProcess().limit()));
            }
            return configs;
        }

        private ServerFlags flagsOf(int index) {
            return flags.and(memberFlags.getOrDefault(index, ServerFlags.NONE));
        }
    }
}
