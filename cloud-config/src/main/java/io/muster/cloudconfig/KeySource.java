package io.muster.cloudconfig;

/// Where `coreos-ssh-import-*` fetches SSH keys.
public sealed interface KeySource {
    /// The file name in `authorized_keys.d`, as in coreos-cloudinit.
    default String keyName(String user) {
        return switch (this) {
            case GitHub github -> "github-" + github.login();
            case Url _ -> "coreos-cloudinit-" + user;
        };
    }

    record GitHub(String login) implements KeySource {}

    record Url(String url) implements KeySource {}
}
