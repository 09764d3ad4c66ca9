package io.muster.cloudconfig.schema;

import static io.muster.cloudconfig.schema.SchemaKey.flag;
import static io.muster.cloudconfig.schema.SchemaKey.fraction;
import static io.muster.cloudconfig.schema.SchemaKey.pattern;
import static io.muster.cloudconfig.schema.SchemaKey.text;
import static io.muster.cloudconfig.schema.SchemaKey.whole;

import java.util.List;

/// The options of each `OptionSection`, in the order of coreos-cloudinit 1.14.0 (`config/*.go`).
final class OptionTables {
    private static final List<SchemaKey> ETCD = EtcdOptions.etcd();
    private static final List<SchemaKey> ETCD2 = EtcdOptions.etcd2();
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
                text("agent_ttl", "time without a heartbeat after which a machine counts as lost, such as 30s"),
                text("authorized_keys_file", "keys that may log in to fleet's own ssh"),
                flag("disable_engine", "takes no part in scheduling"),
                fraction("engine_reconcile_interval", "seconds between two rounds of scheduling"),
                text("etcd_cafile", "CA certificates for the certificate of etcd"),
                text("etcd_certfile", "client certificate for etcd"),
                text("etcd_keyfile", "private key of etcd_certfile"),
                text("etcd_key_prefix", "prefix of fleet's keys in etcd"),
                fraction("etcd_request_timeout", "timeout for requests to etcd, in seconds"),
                text("etcd_servers", "etcd's URLs, separated by commas"),
                text("etcd_username", "user of fleet in etcd"),
                text("etcd_password", "password of etcd_username"),
                text("metadata", "properties that units can require of a machine, NAME=VALUE, separated by commas"),
                text("public_ip", "address advertised to other machines"),
                whole("token_limit", "number of units on one page of the API"),
                whole("verbosity", "how much is logged, 0 to 2"),
                flag("verify_units", "accepts only signed units"),
                flag("disable_remote_journal", "refuses journal and status requests from other machines"),
                flag("fence", "stops the units when the keyspace is away for so long that other machines get them"),
                flag("api_open", "lets everybody in who reaches the API over TCP"),
                text("api_token_file", "file with the word that lets clients in over TCP"),
                text("api_cafile", "CA certificates of the clients that may come in over TCP"),
                text("api_certfile", "certificate of the API over TCP"),
                text("api_keyfile", "private key of api_certfile"));
    }

    private static List<SchemaKey> locksmith() {
        return List.of(
                text("endpoint", "etcd's URLs, separated by commas"),
                text("etcd_cafile", "CA certificates for the certificate of etcd"),
                text("etcd_certfile", "client certificate for etcd"),
                text("etcd_keyfile", "private key of etcd_certfile"),
                text("etcd_username", "user of locksmith in etcd"),
                text("etcd_password", "password of etcd_username"),
                text("group", "machines of one group reboot one after the other"),
                pattern(
                        "window_start",
                        "start of the time window for reboots",
                        "((?i:sun|mon|tue|wed|thu|fri|sat) )?0*([0-9]|1[0-9]|2[0-3]):0*([0-9]|[1-5][0-9])",
                        "([SsMmTtWwFf][UuOoEeHhRrAa][NnEeDdUuIiTt] )?0*([0-9]|1[0-9]|2[0-3]):0*([0-9]|[1-5][0-9])",
                        "a time of day such as 14:00 or Thu 23:00"),
                pattern(
                        "window_length",
                        "length of the time window for reboots",
                        // possessive: otherwise a long row of letters needs exponential time
                        "[-+]?([0-9]*+(\\.[0-9]*+)?[a-z]++)++",
                        "[-+]?[0-9.a-z]*[a-z]",
                        "a duration such as 30m or 1h30m"));
    }

    private static List<SchemaKey> flannel() {
        return List.of(
                text("etcd_endpoints", "etcd's URLs, separated by commas"),
                text("etcd_cafile", "CA certificates for the certificate of etcd"),
                text("etcd_certfile", "client certificate for etcd"),
                text("etcd_keyfile", "private key of etcd_certfile"),
                text("etcd_prefix", "prefix of the network configuration in etcd"),
                text("etcd_username", "user of flannel in etcd"),
                text("etcd_password", "password of etcd_username"),
                text("ip_masq", "whether traffic that leaves the network is masqueraded, true or false"),
                text("subnet_file", "file with the subnet of this machine"),
                text("interface", "interface or address for traffic between machines"),
                text("public_ip", "address advertised to other machines"));
    }
}
