package io.muster.cloudconfig.plan;

import io.muster.cloudconfig.CloudConfig;
import io.muster.cloudconfig.KeySource;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.cloudconfig.schema.UnitCommand;
import io.muster.common.etcd.ClusterSecret;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One change to a machine. Every step can be repeated without effect, except `CommandUnit`, `ReloadUnits` and
/// `RunScript`.
///
/// The reason of a step is the part of the document that it follows from.
public sealed interface Step {
    String reason();

    /// The change in one line, without the reason.
    String action();

    /// The change and its reason in one line.
    default String line() {
        return action() + "  # " + reason();
    }

    record SetHostname(String hostname, String reason) implements Step {
        @Override
        public String action() {
            return "set hostname " + hostname;
        }
    }

    /// Creates an account.
    record AddUser(CloudConfig.User user, String reason) implements Step {
        @Override
        public String action() {
            return "add user " + user.name();
        }
    }

    /// Sets the password of an account.
    ///
    /// @param passwordHash in the format of crypt(3)
    record SetPassword(String user, String passwordHash, String reason) implements Step {
        @Override
        public String action() {
            return "set password of " + user;
        }
    }

    /// Authorizes these keys for a user. They replace the keys that were stored under the same name.
    record AuthorizeKeys(String user, String keyName, List<String> keys, String reason) implements Step {
        public AuthorizeKeys {
            keys = List.copyOf(keys);
        }

        @Override
        public String action() {
            return "authorize %d key%s for %s as %s".formatted(keys.size(), keys.size() == 1 ? "" : "s", user, keyName);
        }
    }

    /// Fetches keys and authorizes them for a user.
    record ImportKeys(String user, KeySource source, String reason) implements Step {
        @Override
        public String action() {
            return "import keys for %s as %s".formatted(user, source.keyName(user));
        }
    }

    /// Lets an administrator use sudo without a password, as on CoreOS.
    ///
    /// @param withheld whether the document restricts sudo for the user, which also removes an earlier grant
    record GrantSudo(String user, boolean withheld, String reason) implements Step {
        @Override
        public String action() {
            return "grant passwordless sudo to " + user;
        }
    }

    /// Appends content to a file that does not hold it yet.
    ///
    /// @param file its mode and owner apply only when the file is new
    record AppendFile(WriteFile file) implements Step {
        @Override
        public String reason() {
            return file.reason();
        }

        @Override
        public String action() {
            return "append to %s, %d bytes"
                    .formatted(file.path(), file.content().size());
        }
    }

    /// Writes a file and creates the folders above it.
    ///
    /// @param owner in the format of chown(1), or null for root
    record WriteFile(
            String path, Bytes content, int mode, @Nullable String owner, String reason) implements Step {
        @Override
        public String action() {
            return "write %s, mode %04o, %d bytes%s"
                    .formatted(path, mode, content.size(), owner == null ? "" : ", owner " + owner);
        }
    }

    /// Saves the cluster secret for the member, unless that would undo a rotation.
    ///
    /// @param dataDir the member's data directory, if the document names one
    record SaveSecret(ClusterSecret secret, @Nullable String dataDir, String reason) implements Step {
        @Override
        public String action() {
            return "save the cluster secret in " + SecretOption.FILE;
        }
    }

    /// Writes a unit file.
    record PlaceUnit(String path, String content, String reason) implements Step {
        @Override
        public String action() {
            return "place unit " + path;
        }
    }

    /// Writes a drop-in of a unit.
    record PlaceDropIn(String path, String content, String reason) implements Step {
        @Override
        public String action() {
            return "place drop-in " + path;
        }
    }

    /// Replaces a unit file by a link to /dev/null.
    record MaskUnit(String path, String reason) implements Step {
        @Override
        public String action() {
            return "mask " + path;
        }
    }

    /// Removes a unit file that is empty or a link to /dev/null.
    record UnmaskUnit(String path, String reason) implements Step {
        @Override
        public String action() {
            return "unmask " + path;
        }
    }

    /// Takes interfaces down, loads kernel modules and restarts networkd. The step is skipped when all new files
    /// exist already.
    record RestartNetwork(NetworkSetup network, String reason) implements Step {
        @Override
        public String action() {
            return "take down %s%s and restart systemd-networkd.service"
                    .formatted(
                            network.interfaces().isEmpty() ? "no interface" : String.join(", ", network.interfaces()),
                            network.modules().stream()
                                    .map(module -> ", load " + String.join(" ", module))
                                    .collect(Collectors.joining()));
        }
    }

    /// Enables a unit by the links that its `[Install]` section names.
    record EnableUnit(String unit, boolean runtime, String reason) implements Step {
        @Override
        public String action() {
            return "enable " + unit + (runtime ? " until reboot" : "");
        }
    }

    /// Makes systemd read its unit files again.
    record ReloadUnits(String reason) implements Step {
        @Override
        public String action() {
            return "reload unit files";
        }
    }

    record CommandUnit(String unit, UnitCommand command, String reason) implements Step {
        @Override
        public String action() {
            return command + " " + unit;
        }
    }

    /// Runs a script as root.
    ///
    /// @param last whether no other script has to wait for it
    record RunScript(Bytes script, boolean last, String reason) implements Step {
        @Override
        public String action() {
            return "run script, %d bytes".formatted(script.size());
        }
    }
}
