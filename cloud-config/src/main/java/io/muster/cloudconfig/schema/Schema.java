package io.muster.cloudconfig.schema;

import static io.muster.cloudconfig.schema.SchemaKey.choice;
import static io.muster.cloudconfig.schema.SchemaKey.flag;
import static io.muster.cloudconfig.schema.SchemaKey.pattern;
import static io.muster.cloudconfig.schema.SchemaKey.section;
import static io.muster.cloudconfig.schema.SchemaKey.sections;
import static io.muster.cloudconfig.schema.SchemaKey.text;
import static io.muster.cloudconfig.schema.SchemaKey.texts;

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
            text("hostname", "the machine's name"),
            texts("ssh_authorized_keys", "public keys that may log in as the user core"),
            choice("manage_etc_hosts", "maps the machine's name to 127.0.0.1 in /etc/hosts", List.of("localhost")),
            users(),
            writeFiles(),
            new SchemaKey("coreos", COREOS, "settings of CoreOS: units, services and updates", null)));

    private Schema() {}

    private static SchemaKey users() {
        return sections(
                "users",
                "accounts to create; an existing one only gets the password and keys",
                text("name", "the login name"),
                text("passwd", "hash of the password, in the format of crypt(3)"),
                texts("ssh_authorized_keys", "public keys that may log in as this user"),
                remote(text("coreos_ssh_import_github", "GitHub user whose keys may log in")),
                remote(texts("coreos_ssh_import_github_users", "GitHub users whose keys may log in")),
                remote(text("coreos_ssh_import_url", "URL of keys that may log in")),
                text("gecos", "the person's name"),
                text("homedir", "home folder, else /home/NAME"),
                flag("no_create_home", "creates no home folder"),
                text("primary_group", "group of the user's files, else one of its own"),
                texts("groups", "additional groups, which must exist"),
                flag("no_user_group", "creates no group with the name of the user"),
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
                text("path", "path of the file; missing folders are created"),
                text("content", "text of the file"),
                pattern(
                        "permissions",
                        "mode of the file, by default \"0644\"",
                        "0?[0-7]{3,4}",
                        "0?[0-7]{3,4}",
                        "three or four octal digits, such as \"0644\""),
                text("owner", "owner of the file, USER or USER:GROUP, by default root"),
                choice(
                        "encoding",
                        "encoding of content",
                        List.of("b64", "base64", "gz", "gzip", "gz+b64", "gz+base64", "gzip+b64", "gzip+base64")));
    }

    private static KeyType.Section coreos() {
        List<SchemaKey> keys = new ArrayList<>(
                Stream.of(OptionSection.values()).map(OptionSection::asKey).toList());
        keys.add(section(
                "oem",
                "writes /etc/oem-release, if id is set",
                text("id", "short name of the platform"),
                text("name", "display name of the platform"),
                text("version_id", "version of its image"),
                text("home_url", "its home page"),
                text("bug_report_url", "URL for bug reports")));
        keys.add(section(
                "update",
                "how the system updates itself, /etc/coreos/update.conf",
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
                flag("mask", "replaces the unit by a link to /dev/null"),
                flag("enable", "enables the unit, by its [Install] section"),
                flag("runtime", "writes the unit below /run, for this boot only"),
                text("content", "text of the unit file; omit it for an existing unit"),
                choice(
                        "command",
                        "command for the unit, run after all files are written",
                        Arrays.stream(UnitCommand.values())
                                .map(UnitCommand::toString)
                                .toList()),
                sections(
                        "drop_ins",
                        "files that add to the unit; each needs both keys",
                        text("name", "file name, which ends in .conf"),
                        text("content", "text of the file"))));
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
