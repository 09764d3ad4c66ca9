package io.muster.fleetctl;

import java.util.List;

/// All options.
final class Options {
    static final Flag HELP = Flag.toggle("help", "h", "show this help");
    static final Flag VERSION = Flag.toggle("version", "", "print the version");
    static final Flag DEBUG = Flag.toggle("debug", "", "log each request to stderr");
    static final Flag ENDPOINT = Flag.value(
            "endpoint", "unix:///var/run/fleet.sock", "fleet API or etcd endpoint: a unix, http or https URL");
    static final Flag DRIVER = Flag.value("driver", "API", "backend: API (fleet API) or etcd (direct access)");
    static final Flag ETCD_KEY_PREFIX =
            Flag.value("etcd-key-prefix", "/_coreos.com/fleet/", "prefix of fleet's keys in etcd");
    static final Flag API_TOKEN_FILE = Flag.value("api-token-file", "", "file with the API bearer token");
    static final Flag REQUEST_TIMEOUT = Flag.value("request-timeout", "3", "request timeout in seconds; 0 for a day");
    static final Flag CA_FILE = Flag.value("ca-file", "", "CA bundle that verifies the server certificate");
    static final Flag CERT_FILE = Flag.value("cert-file", "", "TLS client certificate");
    static final Flag KEY_FILE = Flag.value("key-file", "", "private key for --cert-file");
    static final Flag TUNNEL = Flag.value("tunnel", "", "tunnel all connections over SSH through HOST[:PORT]");
    static final Flag SSH_USERNAME = Flag.value("ssh-username", "core", "SSH username");
    static final Flag SSH_TIMEOUT = Flag.value("ssh-timeout", "10", "SSH connection timeout in seconds");
    static final Flag KNOWN_HOSTS = Flag.value("known-hosts-file", "~/.fleetctl/known_hosts", "SSH known_hosts file");
    static final Flag STRICT_HOST_KEYS =
            new Flag("strict-host-key-checking", "", "true", true, "reject changed SSH host keys (default true)");

    // Old scripts and user-data still have these.
    private static final Flag EXPERIMENTAL_API = Flag.toggle("experimental-api", "", "ignored; kept for compatibility");
    static final Flag OLD_KEY_FILE = Flag.value("etcd-keyfile", "", "deprecated alias of --key-file");
    static final Flag OLD_CERT_FILE = Flag.value("etcd-certfile", "", "deprecated alias of --cert-file");
    static final Flag OLD_CA_FILE = Flag.value("etcd-cafile", "", "deprecated alias of --ca-file");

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

    static final Flag FULL = Flag.toggle("full", "l", "do not truncate IDs and hashes");
    static final Flag NO_LEGEND = Flag.toggle("no-legend", "", "omit the column headers");
    static final Flag REPLACE = Flag.toggle("replace", "", "replace a unit whose file has changed");
    static final Flag NO_BLOCK = Flag.toggle("no-block", "", "do not wait for units to reach the target state");
    static final Flag BLOCK_ATTEMPTS =
            Flag.value("block-attempts", "0", "maximum attempts, 2 seconds apart; 0 waits indefinitely");
    static final Flag DRY_RUN = Flag.toggle("dry-run", "", "print the planned moves without applying them");
    static final Flag SSH_PORT = Flag.value("ssh-port", "22", "SSH port; if set, status and journal use SSH");
    static final Flag LINES = new Flag("lines", "n", "10", false, "number of recent lines to print");
    static final Flag FOLLOW = Flag.toggle("follow", "f", "keep printing new entries");
    static final Flag OUTPUT = Flag.value("output", "short", "journalctl output format");
    static final Flag SUDO = Flag.toggle("sudo", "", "run journalctl as root");
    static final Flag MACHINE = Flag.value("machine", "", "connect to the machine with this ID prefix");
    static final Flag UNIT = Flag.value("unit", "", "connect to the machine that runs this unit");
    static final Flag FORWARD_AGENT = Flag.toggle("forward-agent", "A", "enable SSH agent forwarding");

    static final Flag MACHINE_FIELDS = fields("machine,ip,metadata");
    static final Flag UNIT_FIELDS = fields("unit,machine,active,sub");
    static final Flag FILE_FIELDS = fields("unit,hash,dstate,state,target");

    private Options() {}

    private static Flag fields(String initial) {
        return Flag.value("fields", initial, "comma-separated columns to print");
    }
}
