package io.muster.fleetctl;

import io.muster.common.flags.Flag;
import java.util.List;

/// All options.
final class Options {
    static final Flag HELP = Flag.toggle("help", "show this help").withLetter("h");
    static final Flag VERSION = Flag.toggle("version", "print the version");
    static final Flag DEBUG = Flag.toggle("debug", "log each request to stderr");
    static final Flag ENDPOINT = Flag.text("endpoint", "fleet API or etcd endpoint: a unix, http or https URL")
            .withDefault("unix:///var/run/fleet.sock");
    static final Flag DRIVER = Flag.text("driver", "backend: API (fleet API) or etcd (direct access)")
            .withDefault("API");
    static final Flag ETCD_KEY_PREFIX =
            Flag.text("etcd-key-prefix", "prefix of fleet's keys in etcd").withDefault("/_coreos.com/fleet/");
    static final Flag API_TOKEN_FILE = Flag.text("api-token-file", "file with the API bearer token");
    static final Flag REQUEST_TIMEOUT = Flag.number("request-timeout", "request timeout in seconds; 0 for a day")
            .withDefault("3");
    static final Flag CA_FILE = Flag.text("ca-file", "CA bundle that verifies the server certificate");
    static final Flag CERT_FILE = Flag.text("cert-file", "TLS client certificate");
    static final Flag KEY_FILE = Flag.text("key-file", "private key for --cert-file");
    static final Flag TUNNEL = Flag.text("tunnel", "tunnel all connections over SSH through HOST[:PORT]");
    static final Flag SSH_USERNAME = Flag.text("ssh-username", "SSH username").withDefault("core");
    static final Flag SSH_TIMEOUT =
            Flag.number("ssh-timeout", "SSH connection timeout in seconds").withDefault("10");
    static final Flag KNOWN_HOSTS =
            Flag.text("known-hosts-file", "SSH known_hosts file").withDefault("~/.fleetctl/known_hosts");
    static final Flag STRICT_HOST_KEYS = Flag.toggle(
                    "strict-host-key-checking", "reject changed SSH host keys (default true)")
            .withDefault("true");

    // Old scripts and user-data still have these.
    private static final Flag EXPERIMENTAL_API = Flag.toggle("experimental-api", "ignored; kept for compatibility");
    static final Flag OLD_KEY_FILE = Flag.text("etcd-keyfile", "deprecated alias of --key-file");
    static final Flag OLD_CERT_FILE = Flag.text("etcd-certfile", "deprecated alias of --cert-file");
    static final Flag OLD_CA_FILE = Flag.text("etcd-cafile", "deprecated alias of --ca-file");

    /// The options of every verb.
    static final List<Flag> GLOBAL = List.of(
            ENDPOINT,
            DRIVER,
            ETCD_KEY_PREFIX,
            API_TOKEN_FILE,
            REQUEST_TIMEOUT,
            CA_FILE,
            CERT_FILE,
            KEY_FILE,
            TUNNEL,
            SSH_USERNAME,
            SSH_TIMEOUT,
            KNOWN_HOSTS,
            STRICT_HOST_KEYS,
            DEBUG,
            VERSION,
            HELP,
            EXPERIMENTAL_API,
            OLD_KEY_FILE,
            OLD_CERT_FILE,
            OLD_CA_FILE);

    static final Flag FULL =
            Flag.toggle("full", "do not truncate IDs and hashes").withLetter("l");
    static final Flag NO_LEGEND = Flag.toggle("no-legend", "omit the column headers");
    static final Flag REPLACE = Flag.toggle("replace", "replace a unit whose file has changed");
    static final Flag NO_BLOCK = Flag.toggle("no-block", "do not wait for units to reach the target state");
    static final Flag BLOCK_ATTEMPTS =
            Flag.number("block-attempts", "maximum attempts, 2 seconds apart; 0 waits indefinitely");
    static final Flag DRY_RUN = Flag.toggle("dry-run", "print the planned moves without applying them");
    static final Flag SSH_PORT = Flag.number("ssh-port", "SSH port; if set, status and journal use SSH")
            .withDefault("22");
    static final Flag LINES = Flag.number("lines", "number of recent lines to print")
            .withLetter("n")
            .withDefault("10");
    static final Flag FOLLOW =
            Flag.toggle("follow", "keep printing new entries").withLetter("f");
    static final Flag OUTPUT = Flag.text("output", "journalctl output format").withDefault("short");
    static final Flag SUDO = Flag.toggle("sudo", "run journalctl as root");
    static final Flag MACHINE = Flag.text("machine", "connect to the machine with this ID prefix");
    static final Flag UNIT = Flag.text("unit", "connect to the machine that runs this unit");
    static final Flag FORWARD_AGENT =
            Flag.toggle("forward-agent", "enable SSH agent forwarding").withLetter("A");

    static final Flag MACHINE_FIELDS = fields("machine,ip,metadata");
    static final Flag UNIT_FIELDS = fields("unit,machine,active,sub");
    static final Flag FILE_FIELDS = fields("unit,hash,dstate,state,target");

    private Options() {}

    private static Flag fields(String initial) {
        return Flag.text("fields", "comma-separated columns to print").withDefault(initial);
    }
}
