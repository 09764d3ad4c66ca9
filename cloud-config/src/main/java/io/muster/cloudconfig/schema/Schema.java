package io.muster.cloudconfig.schema;

import static io.muster.cloudconfig.schema.SchemaKey.choice;
import static io.muster.cloudconfig.schema.SchemaKey.flag;
import static io.muster.cloudconfig.schema.SchemaKey.pattern;
import static io.muster.cloudconfig.schema.SchemaKey.section;
import static io.muster.cloudconfig.schema.SchemaKey.sections;
import static io.muster.cloudconfig.schema.SchemaKey.text;
import static io.muster.cloudconfig.schema.SchemaKey.texts;

import io.muster.cloudconfig.document.EmbeddedFile;
import io.muster.cloudconfig.document.PrivateNetworkChoice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The schema: every key of a cloud-config document. Parser, checks, suggestions, explanations and the JSON
/// Schema all use this table.
public final class Schema {
    private static final KeyType.Section COREOS = coreos();

    /// The whole document.
    public static final KeyType.Section DOCUMENT = KeyType.Section.of(List.of(
            text("hostname", "hostname of the machine"),
            texts("ssh_authorized_keys", "authorized SSH public keys for the user core"),
            choice("manage_etc_hosts", "maps the hostname to 127.0.0.1 in /etc/hosts", List.of("localhost")),
            users(),
            writeFiles(),
            new SchemaKey("coreos", COREOS, "CoreOS settings: units, services and updates", null)));

    private Schema() {}

    private static SchemaKey users() {
        return sections(
                "users",
                "users to create; existing users only get the password and SSH keys",
                text("name", "username"),
                text("passwd", "password hash in crypt(3) format"),
                texts("ssh_authorized_keys", "authorized SSH public keys for this user"),
                remote(text("coreos_ssh_import_github", "GitHub user whose SSH keys to authorize")),
                remote(texts("coreos_ssh_import_github_users", "GitHub users whose SSH keys to authorize")),
                remote(text("coreos_ssh_import_url", "URL of SSH keys to authorize")),
                text("gecos", "full name (GECOS field)"),
                text("homedir", "home directory; defaults to /home/NAME"),
                flag("no_create_home", "does not create the home directory"),
                text("primary_group", "primary group; defaults to a new group for the user"),
                texts("groups", "supplementary groups, which must exist"),
                flag("no_user_group", "does not create a group named after the user"),
                flag("system", "creates a system account"),
                flag("no_log_init", "keeps the user out of lastlog and faillog"),
                text("shell", "login shell"));
    }

    private static SchemaKey remote(SchemaKey key) {
        return key.deprecated(
                "fetching keys over the network at boot fails too often; list them in ssh_authorized_keys",
                "trying to fetch from a remote endpoint introduces too many intermittent errors");
    }

    private static SchemaKey writeFiles() {
        return sections(
                "write_files",
                "files to write, in this order",
                text(
                        "path",
                        "file path; missing parent directories are created; %s holds the coreos section"
                                .formatted(EmbeddedFile.PATH)),
                text("content", "file contents"),
                pattern(
                        "permissions",
                        "file mode; defaults to \"0644\"",
                        "0?[0-7]{3,4}",
                        "0?[0-7]{3,4}",
                        "three or four octal digits, such as \"0644\""),
                text("owner", "file owner, as USER or USER:GROUP; defaults to root"),
                choice(
                        "encoding",
                        "encoding of content",
                        List.of("b64", "base64", "gz", "gzip", "gz+b64", "gz+base64", "gzip+b64", "gzip+base64")));
    }

    private static KeyType.Section coreos() {
        List<SchemaKey> keys = new ArrayList<>(
                Stream.of(OptionSection.values()).map(OptionSection::asKey).toList());
        keys.add(pattern(
                PrivateNetworkChoice.KEY,
                "subnet or interface whose address becomes $private_ipv4; the boot waits for it",
                PrivateNetworkChoice.SYNTAX,
                PrivateNetworkChoice.SYNTAX,
                "an IPv4 subnet such as 10.0.0.0/16, an interface such as eth1, or several with commas"));
        keys.add(section(
                "oem",
                "writes /etc/oem-release, if id is set",
                text("id", "short name of the platform"),
                text("name", "display name of the platform"),
                text("version_id", "version of the platform image"),
                text("home_url", "home page of the platform"),
                text("bug_report_url", "URL for bug reports")));
        keys.add(section(
                "update",
                "update settings, written to /etc/coreos/update.conf",
                choice(
                        "reboot_strategy",
                        "when to reboot after an update",
                        List.of("etcd-lock", "reboot", "off"),
                        "best-effort"),
                text("group", "release channel, such as stable, beta or alpha"),
                text("server", "URL of the update server")));
        keys.add(sections(
                "units",
                "systemd units to write, enable, mask and start, in this order",
                text("name", "full name, such as web.service; .network, .netdev and .link go to systemd-networkd"),
                flag("mask", "masks the unit by linking it to /dev/null"),
                flag("enable", "enables the unit according to its [Install] section"),
                flag("runtime", "writes the unit under /run, for this boot only"),
                text("content", "unit file contents; omit for an existing unit"),
                choice(
                        "command",
                        "systemctl command to run after all files are written",
                        Arrays.stream(UnitCommand.values())
                                .map(UnitCommand::toString)
                                .toList()),
                sections(
                        "drop_ins",
                        "drop-in files for the unit; each needs name and content",
                        text("name", "file name, which ends in .conf"),
                        text("content", "file contents"))));
        return KeyType.Section.of(keys);
    }

    /// The section of a key that stands in the wrong place: "at the top level" or "under coreos".
    public static Optional<String> sectionOf(String key) {
        if (DOCUMENT.keys().containsKey(key)) {
            return Optional.of("at the top level");
        }
        return COREOS.keys().containsKey(key) ? Optional.of("under coreos") : Optional.empty();
    }
}
