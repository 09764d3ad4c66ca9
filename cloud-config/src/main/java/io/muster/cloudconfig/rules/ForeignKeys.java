package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.schema.EtcdOptions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Keys that come from the manuals of cloud-init and Flatcar.
public final class ForeignKeys {
    /// The flag of a user whose `sudo` key asks for anything but passwordless sudo.
    public static final String RESTRICTS_SUDO = "restricts_sudo";

    private static final Pattern UNRESTRICTED = Pattern.compile("ALL=\\(ALL(:ALL)?\\) ?NOPASSWD: ?ALL");

    private static final Set<String> CLOUD_INIT = Set.of(
            "apt",
            "bootcmd",
            "chpasswd",
            "disable_root",
            "fqdn",
            "mounts",
            "ntp",
            "package_update",
            "package_upgrade",
            "packages",
            "runcmd",
            "ssh_pwauth",
            "timezone");

    private ForeignKeys() {}

    /// @param path of the section that holds the key
    static Optional<String> remedy(YamlNode.Entry entry, String path) {
        if (path.isEmpty() && entry.key().equals("flatcar")) {
            return Optional.of("it is ignored with everything below it, on Flatcar too: rename it to coreos");
        }
        if (path.isEmpty() && CLOUD_INIT.contains(entry.key())) {
            return Optional.of("it is ignored unless cloud-init provisions the machine");
        }
        if (path.matches("coreos\\.etcd2?") && EtcdOptions.isAction(entry.key().replace('-', '_'))) {
            return Optional.of("this flag only makes etcd print a text and exit, so it is ignored");
        }
        if (IgnoredFileKeys.isFileEntry(path) && IgnoredFileKeys.asksToAppend(entry)) {
            return Optional.of("coreos-cloudinit replaces the file, Muster appends the content once");
        }
        return Optional.empty();
    }

    static boolean restrictsSudo(YamlNode.Entry entry, String path) {
        List<YamlNode> rules = entry.value() instanceof YamlNode.Sequence list ? list.items() : List.of(entry.value());
        return path.startsWith("users[")
                && entry.key().equals("sudo")
                && !(rules.size() == 1
                        && rules.getFirst() instanceof YamlNode.Scalar rule
                        && UNRESTRICTED.matcher(rule.value()).matches());
    }
}
