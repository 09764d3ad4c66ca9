package io.muster.fleetctl;

import java.util.List;

/// All options.
final class Options {
    static final Flag HELP = Flag.toggle("help", "h", "show this help");
    static final Flag VERSION = Flag.toggle("version", "", "print the version");
    static final Flag DEBUG = Flag.toggle("debug", "", "show each request on the error stream");
    static final Flag ENDPOINT = Flag.value(
            "endpoint", "unix:///var/run/fleet.sock", "where the API or the keyspace listens: unix, http or https");
    static final Flag DRIVER = Flag.value("driver", "API", "how to reach the cluster: API, or etcd for its keyspace");
    static final Flag ETCD_KEY_PREFIX =
            Flag.value("etcd-key-prefix", "/_coreos.com/fleet/", "where the keyspace has fleet's keys");
    static final Flag API_TOKEN_FILE =
            Flag.value("api-token-file", "", "the file with the token that the API asks for");
    static final Flag REQUEST_TIMEOUT = Flag.value("request-timeout", "3", "seconds for one request");
    static final Flag CA_FILE = Flag.value("ca-file", "", "the authorities for the server's certificate");
    static final Flag CERT_FILE = Flag.value("cert-file", "", "the client certificate");
    static final Flag KEY_FILE = Flag.value("key-file", "", "its private key");
    static final Flag TUNNEL = Flag.value("tunnel", "", "HOST[:PORT] to reach everything through, by SSH");
    static final Flag SSH_USERNAME = Flag.value("ssh-username", "core", "the user for SSH");
    static final Flag SSH_TIMEOUT = Flag.value("ssh-timeout", "10", "seconds for an SSH connection");
    static final Flag KNOWN_HOSTS =
            Flag.value("known-hosts-file", "~/.fleetctl/known_hosts", "the keys of known hosts");
    static final Flag STRICT_HOST_KEYS =
            new Flag("strict-host-key-checking", "", "true", true, "refuse hosts whose key has changed");

    // Old scripts and user-data still have these.
    private static final Flag EXPERIMENTAL_API = Flag.toggle("experimental-api", "", "taken, without effect");
    static final Flag OLD_KEY_FILE = Flag.value("etcd-keyfile", "", "the older name of --key-file");
    static final Flag OLD_CERT_FILE = Flag.value("etcd-certfile", "", "the older name of --cert-file");
    static final Flag OLD_CA_FILE = Flag.value("etcd-cafile", "", "the older name of --ca-file");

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

    static final Flag FULL = Flag.toggle("full", "l", "show ids and hashes in full");
    static final Flag NO_LEGEND = Flag.toggle("no-legend", "", "leave out the headings");
    static final Flag REPLACE = Flag.toggle("replace", "", "replace a unit whose file has changed");
    static final Flag NO_BLOCK = Flag.toggle("no-block", "", "do not wait");
    static final Flag BLOCK_ATTEMPTS =
            Flag.value("block-attempts", "0", "give up after so many times 2 seconds; 0 waits for ever");
    static final Flag DRY_RUN = Flag.toggle("dry-run", "", "only show what would move");
    static final Flag SSH_PORT =
            Flag.value("ssh-port", "22", "the port for SSH; with it, status and journal go by SSH");
    static final Flag LINES = new Flag("lines", "n", "10", false, "how many lines to show");
    static final Flag FOLLOW = Flag.toggle("follow", "f", "go on with new lines");
    static final Flag OUTPUT = Flag.value("output", "short", "the format, as for journalctl");
    static final Flag SUDO = Flag.toggle("sudo", "", "run journalctl as root");
    static final Flag MACHINE = Flag.value("machine", "", "the machine, by the beginning of its id");
    static final Flag UNIT = Flag.value("unit", "", "the machine of this unit");
    static final Flag FORWARD_AGENT = Flag.toggle("forward-agent", "A", "lend the SSH agent to the machine");

    static final Flag MACHINE_FIELDS = fields("machine,ip,metadata");
    static final Flag UNIT_FIELDS = fields("unit,machine,active,sub");
    static final Flag FILE_FIELDS = fields("unit,hash,dstate,state,target");

    private Options() {}

    private static Flag fields(String initial) {
        return Flag.value("fields", initial, "the columns");
    }
}
