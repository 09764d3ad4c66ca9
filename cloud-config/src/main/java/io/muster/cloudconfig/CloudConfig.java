package io.muster.cloudconfig;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.ServiceOptions;
import io.muster.cloudconfig.schema.UnitCommand;
import io.muster.cloudconfig.unit.UnitText;
import io.muster.common.etcd.ClusterSecret;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of one `#cloud-config` document, with every value in its final type.
///
/// Null and an empty list mean that the document does not set a value. `documentPath` in the parts is a path
/// such as `write_files[0]`. It becomes the reason of the steps that follow from the part.
///
/// @param authorizedKeys of the user core
/// @param managesEtcHosts whether /etc/hosts must name this machine
/// @param options the sections that become variables of a service
public record CloudConfig(
        @Nullable String hostname,
        List<String> authorizedKeys,
        boolean managesEtcHosts,
        List<User> users,
        List<FileEntry> files,
        Map<OptionSection, ServiceOptions> options,
        @Nullable Oem oem,
        @Nullable Update update,
        List<Unit> units,
        @Nullable ClusterSecret clusterSecret) {
    /// A document without settings.
    public static final CloudConfig EMPTY =
            new CloudConfig(null, List.of(), false, List.of(), List.of(), Map.of(), null, null, List.of(), null);

    public CloudConfig {
        authorizedKeys = List.copyOf(authorizedKeys);
        users = List.copyOf(users);
        files = List.copyOf(files);
        Map<OptionSection, ServiceOptions> ordered = new EnumMap<>(OptionSection.class);
        ordered.putAll(options);
        options = Collections.unmodifiableMap(ordered);
        units = List.copyOf(units);
    }

    /// The options of the member that this machine runs. A member whose unit is started goes before one that
    /// only has options, and etcd2 goes before etcd.
    public Optional<ServiceOptions> member() {
        return members()
                .filter(section -> units.stream().anyMatch(unit -> unit.starts(section.unit())))
                .findFirst()
                .or(() -> members().filter(options::containsKey).findFirst())
                .map(section -> options.getOrDefault(section, new ServiceOptions(section, Map.of())));
    }

    private static Stream<OptionSection> members() {
        return Stream.of(OptionSection.ETCD2, OptionSection.ETCD);
    }

    /// The same settings with another hostname.
    public CloudConfig withHostname(String name) {
        return new CloudConfig(
                name, authorizedKeys, managesEtcHosts, users, files, options, oem, update, units, clusterSecret);
    }

    /// The same settings with more keys for the user core.
    public CloudConfig withMoreKeys(List<String> more) {
        List<String> all = Stream.concat(authorizedKeys.stream(), more.stream()).toList();
        return new CloudConfig(
                hostname, all, managesEtcHosts, users, files, options, oem, update, units, clusterSecret);
    }

    /// An account. An existing one only gets the password and the keys.
    ///
    /// @param passwordHash in the format of crypt(3)
    public record User(
            String name,
            @Nullable String passwordHash,
            List<String> authorizedKeys,
            List<KeySource> keySources,
            boolean restrictsSudo,
            @Nullable String gecos,
            @Nullable String homedir,
            boolean noCreateHome,
            @Nullable String primaryGroup,
            List<String> groups,
            boolean noUserGroup,
            boolean system,
            boolean noLogInit,
            @Nullable String shell,
            String documentPath) {
        public User {
            authorizedKeys = List.copyOf(authorizedKeys);
            keySources = List.copyOf(keySources);
            groups = List.copyOf(groups);
        }
    }

    /// A file to write.
    ///
    /// @param path absolute and without `.` and `..`
    /// @param mode permission bits, set-uid, set-gid and sticky included
    /// @param owner in the format of chown(1), or null for root
    /// @param append whether an existing file keeps its content
    public record FileEntry(
            String path, Bytes content, int mode, @Nullable String owner, boolean append, String documentPath) {}

    /// A unit of systemd or systemd-networkd.
    ///
    /// @param runtime for this boot only: below /run instead of /etc
    public record Unit(
            String name,
            @Nullable String content,
            boolean runtime,
            boolean enable,
            boolean mask,
            @Nullable UnitCommand command,
            List<DropIn> dropIns,
            String documentPath) {
        public Unit {
            dropIns = List.copyOf(dropIns);
        }

        /// Whether systemd-networkd reads this unit. Such units are neither enabled nor started.
        public boolean isNetwork() {
            return UnitText.isNetwork(name);
        }

        /// Whether this is the named unit and the document starts it.
        boolean starts(String unit) {
            return name.equals(unit) && !mask && (enable || (command != null && command != UnitCommand.STOP));
        }
    }

    /// A drop-in: a file that adds settings to a unit.
    public record DropIn(String name, String content) {}

    /// The fields of /etc/oem-release.
    public record Oem(String id, String name, String versionId, String homeUrl, String bugReportUrl) {}

    /// The settings of automatic updates.
    public record Update(
            @Nullable String rebootStrategy,
            @Nullable String group,
            @Nullable String server) {}
}
