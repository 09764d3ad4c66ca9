package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.YamlNode;
import java.util.Optional;
import java.util.Set;

/// Advice for keys that come from the manuals of cloud-init and Flatcar.
final class ForeignKeys {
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
        if (IgnoredFileKeys.isFileEntry(path) && IgnoredFileKeys.asksToAppend(entry)) {
            return Optional.of("coreos-cloudinit replaces the file, Muster appends the content once");
        }
        return Optional.empty();
    }
}
