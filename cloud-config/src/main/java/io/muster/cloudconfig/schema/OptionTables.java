package io.muster.cloudconfig.schema;

import static io.muster.cloudconfig.schema.SchemaKey.flag;
import static io.muster.cloudconfig.schema.SchemaKey.fraction;
import static io.muster.cloudconfig.schema.SchemaKey.pattern;
import static io.muster.cloudconfig.schema.SchemaKey.text;
import static io.muster.cloudconfig.schema.SchemaKey.whole;

import java.util.List;

/// The options of each `OptionSection`, in the order of coreos-cloudinit 1.14.0 (`config/*.go`).
final class OptionTables {
    private static final List<SchemaKey> ETCD = EtcdOptions.of(OptionSection.ETCD);
    private static final List<SchemaKey> ETCD2 = EtcdOptions.of(OptionSection.ETCD2);
    private static final List<SchemaKey> FLEET = fleet();
    private static final List<SchemaKey> LOCKSMITH = locksmith();
    private static final List<SchemaKey> FLANNEL = flannel();

    private OptionTables() {}

    static List<SchemaKey> of(OptionSection section) {
        return switch (section) {
            case ETCD -> ETCD;
            case ETCD2 -> ETCD2;
            case FLEET -> FLEET;
            case LOCKSMITH -> LOCKSMITH;
            case FLANNEL -> FLANNEL;
        };
    }

    private static List<SchemaKey> fleet() {
        return List.of(
                text("agent_ttl", "TTL of the machine's heartbeat, such as 30s"),
                text("authorized_keys_file", "authorized keys file for fleet's own SSH access"),
                flag("disable_engine", "never runs the scheduler on this machine"),
                fraction("engine_reconcile_interval", "seconds between scheduler reconciliations"),
                text("etcd_cafile", "CA bundle that verifies etcd's certificate"),
                text("etcd_certfile", "client certificate for etcd"),
                text("etcd_keyfile", "private key of etcd_certfile"),
                text("etcd_key_prefix", "prefix of fleet's keys in etcd"),
                fraction("etcd_request_timeout", "etcd request timeout in seconds"),
                text("etcd_servers", "comma-separated etcd client URLs"),
                text("etcd_username", "etcd username"),
                text("etcd_password", "etcd password"),
                text("metadata", "comma-separated NAME=VALUE labels for scheduling"),
                text("public_ip", "address advertised to other machines"),
                whole("token_limit", "maximum entries per page of an API response"),
                whole("verbosity", "log verbosity, 0 to 2"),
                flag("verify_units", "accepts only signed units"),
                flag("disable_remote_journal", "rejects journal and status requests from other machines"),
                flag("fence", "stops units before they are rescheduled if etcd is unreachable"),
                flag("api_open", "allows unauthenticated API access over TCP"),
                text("api_token_file", "file with the bearer token that TCP clients must send"),
                text("api_cafile", "CA bundle that verifies client certificates over TCP"),
                text("api_certfile", "TLS server certificate for the API over TCP"),
                text("api_keyfile", "private key of api_certfile"));
    }

    private static List<SchemaKey> locksmith() {
        return List.of(
                text("endpoint", "comma-separated etcd client URLs"),
                text("etcd_cafile", "CA bundle that verifies etcd's certificate"),
                text("etcd_certfile", "client certificate for etcd"),
                text("etcd_keyfile", "private key of etcd_certfile"),
                text("etcd_username", "etcd username"),
                text("etcd_password", "etcd password"),
                text("group", "lock group; each group has its own reboot lock"),
                pattern(
                        "window_start",
                        "start of the reboot window",
                        "((?i:sun|mon|tue|wed|thu|fri|sat) )?0*([0-9]|1[0-9]|2[0-3]):0*([0-9]|[1-5][0-9])",
                        "([SsMmTtWwFf][UuOoEeHhRrAa][NnEeDdUuIiTt] )?0*([0-9]|1[0-9]|2[0-3]):0*([0-9]|[1-5][0-9])",
                        "a time of day such as 14:00 or Thu 23:00"),
                pattern(
                        "window_length",
                        "length of the reboot window",
                        // possessive: otherwise a long row of letters needs exponential time
                        "[-+]?([0-9]*+(\\.[0-9]*+)?[a-z]++)++",
                        "[-+]?[0-9.a-z]*[a-z]",
                        "a duration such as 30m or 1h30m"));
    }

    private static List<SchemaKey> flannel() {
        return List.of(
                text("etcd_endpoints", "comma-separated etcd client URLs"),
                text("etcd_cafile", "CA bundle that verifies etcd's certificate"),
                text("etcd_certfile", "client certificate for etcd"),
                text("etcd_keyfile", "private key of etcd_certfile"),
                text("etcd_prefix", "prefix of the network configuration in etcd"),
                text("etcd_username", "etcd username"),
                text("etcd_password", "etcd password"),
                text("ip_masq", "whether traffic that leaves the network is masqueraded, true or false"),
                text("subnet_file", "file with the subnet of this machine"),
                text("interface", "interface or address for traffic between machines"),
                text("public_ip", "address advertised to other machines"));
    }
}
