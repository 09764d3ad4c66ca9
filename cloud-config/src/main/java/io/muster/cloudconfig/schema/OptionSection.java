package io.muster.cloudconfig.schema;

import io.muster.common.etcd.Flag;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The sections below `coreos` that become variables of a service.
public enum OptionSection {
    /// etcd 0.4. Options of etcd2 are still passed on.
    ETCD("etcd", "etcd.service", "ETCD_", "etcd 0.4 member configuration"),
    ETCD2("etcd2", "etcd2.service", "ETCD_", "member configuration: the flags of etcd"),
    FLEET("fleet", "fleet.service", "FLEET_", "fleet, the cluster-wide unit scheduler"),
    LOCKSMITH("locksmith", "locksmithd.service", "LOCKSMITHD_", "locksmith, which coordinates reboots after updates"),
    FLANNEL("flannel", "flanneld.service", "FLANNELD_", "flannel, the container overlay network");

    /// The name of the generated drop-in below `UNIT.d`.
    public static final String DROP_IN = "20-cloudinit.conf";

    /// The name of the [#passwordFile] beside it.
    public static final String PASSWORDS = "20-cloudinit.env";

    private final String key;
    private final String unit;
    private final String prefix;
    private final String meaning;

    OptionSection(String key, String unit, String prefix, String meaning) {
        this.key = key;
        this.unit = unit;
        this.prefix = prefix;
        this.meaning = meaning;
    }

    /// Whether a key belongs to one of these sections.
    ///
    /// @param path from the top of the document
    public static boolean holds(String path) {
        return Arrays.stream(values()).anyMatch(section -> path.startsWith("coreos." + section.key + "."));
    }

    /// Whether this section configures the member.
    public boolean isMember() {
        return this == ETCD || this == ETCD2;
    }

    /// Whether the value of an option is a password that goes to [#passwordFile].
    public boolean isPassword(String option) {
        if (this == FLEET || this == LOCKSMITH) {
            return option.equals("etcd_password");
        }
        return isMember()
                && EtcdOptions.flagOf(option, false)
                        .filter(flag -> flag.kind() instanceof Flag.Kind.Secret)
                        .isPresent();
    }

    /// The environment file with the service's passwords, which only root can read.
    public String passwordFile() {
        return "/run/systemd/system/" + unit + ".d/" + PASSWORDS;
    }

    /// The key below `coreos`.
    public String key() {
        return key;
    }

    /// The service that reads the variables.
    public String unit() {
        return unit;
    }

    /// The file from which the service reads the variables.
    public String file() {
        return this == FLANNEL ? "/run/flannel/options.env" : "/run/systemd/system/" + unit + ".d/" + DROP_IN;
    }

    /// The environment variable of an option.
    public String variable(String option) {
        return switch (option) {
            case "snapshot_count" -> this == ETCD ? "ETCD_SNAPSHOTCOUNT" : "ETCD_SNAPSHOT_COUNT";
            case "window_start", "window_length" -> "REBOOT_" + option.toUpperCase(Locale.ROOT);
            case "interface" -> prefix + "IFACE";
            default -> prefix + option.toUpperCase(Locale.ROOT);
        };
    }

    /// The names of the options, in the order of that file.
    public List<String> options() {
        return OptionTables.of(this).stream().map(SchemaKey::name).toList();
    }

    SchemaKey asKey() {
        Stream<SchemaKey> secret = isMember() ? Stream.of(SecretOption.SCHEMA) : Stream.empty();
        return SchemaKey.section(
                key,
                meaning,
                Stream.concat(OptionTables.of(this).stream(), secret).toArray(SchemaKey[]::new));
    }
}
