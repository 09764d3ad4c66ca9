package io.muster.agent;

import io.muster.agent.datasource.DigitalOcean;
import io.muster.agent.datasource.Ec2;
import io.muster.agent.datasource.Gce;
import io.muster.agent.datasource.Packet;
import io.muster.agent.netconf.NetconfFormat;
import io.muster.common.flags.Booleans;
import io.muster.common.flags.FlagScanner;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The command line of coreos-cloudinit. Its flags follow the rules of Go: one dash or two, and a value after
/// `=` or in the next word.
///
/// @param values by name without dashes; switches are `true` or `false`
record CloudinitFlags(Map<String, String> values) {
    static final Set<String> SWITCHES = Set.of(
            "validate",
            "version",
            "ignore-failure",
            "from-metadata-service",
            "from-cloudsigma-metadata",
            "from-vmware-guestinfo",
            "from-proc-cmdline");
    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("workspace", "/var/lib/coreos-cloudinit"),
            Map.entry("ssh-key-name", "coreos-cloudinit"),
            Map.entry("convert-netconf", ""),
            Map.entry("oem", ""),
            Map.entry("from-file", ""),
            Map.entry("from-url", ""),
            Map.entry("from-configdrive", ""),
            Map.entry("from-ec2-metadata", ""),
            Map.entry("from-gce-metadata", ""),
            Map.entry("from-digitalocean-metadata", ""),
            Map.entry("from-packet-metadata", ""),
            Map.entry("from-waagent", ""),
            Map.entry("from-vmware-ovf-env", ""));

    /// The flags of each platform's images. As in coreos-cloudinit, they override flags of the command line.
    private static final Map<String, Map<String, String>> OEMS = Map.of(
            "digitalocean", Map.of("from-digitalocean-metadata", DigitalOcean.ADDRESS),
            "ec2-compat", Map.of("from-ec2-metadata", Ec2.ADDRESS, "from-configdrive", "/media/configdrive"),
            "gce", Map.of("from-gce-metadata", Gce.ADDRESS),
            "rackspace-onmetal", Map.of("from-configdrive", "/media/configdrive", "convert-netconf", "debian"),
            "azure", Map.of("from-waagent", "/var/lib/waagent"),
            "cloudsigma", Map.of("from-cloudsigma-metadata", "true"),
            "packet", Map.of("from-packet-metadata", Packet.ADDRESS),
            "vmware", Map.of("from-vmware-guestinfo", "true", "convert-netconf", "vmware"));

    CloudinitFlags {
        values = Map.copyOf(values);
    }

    static CloudinitFlags parse(List<String> args) throws InvalidArguments {
        Map<String, String> values = new LinkedHashMap<>(DEFAULTS);
        FlagScanner scanner = new FlagScanner(args);
        while (scanner.next()) {
            String name = scanner.name();
            boolean isSwitch = SWITCHES.contains(name);
            if (!scanner.argument().startsWith("-")) {
                throw new InvalidArguments(
                        "unexpected argument '%s'; every option begins with a dash".formatted(scanner.argument()));
            } else if (!isSwitch && !DEFAULTS.containsKey(name)) {
                throw new InvalidArguments("unknown option -%s; the options are %s".formatted(name, names()));
            }
            String value = scanner.value(isSwitch);
            if (value == null) {
                throw new InvalidArguments("-%s needs a value".formatted(name));
            }
            values.put(name, isSwitch ? truth(name, value) : value);
        }
        return new CloudinitFlags(values).withOem().checked();
    }

    /// The text for `-help`.
    static String usage() {
        StringBuilder text = new StringBuilder("""
                Usage: coreos-cloudinit OPTION...
                Applies the user-data of a -from-* datasource to this machine; -validate only validates it.
                -oem selects a platform's preset options. -workspace is the directory for scripts and state.
                -from-metadata-service uses EC2's default address. The other options work as in node-agent apply.

                """);
        new TreeSet<>(SWITCHES).forEach(name -> text.append("  -%s\n".formatted(name)));
        new TreeMap<>(DEFAULTS)
                .forEach((name, value) -> text.append(
                        "  -%s VALUE%s\n".formatted(name, value.isEmpty() ? "" : " (default " + value + ")")));
        return text.toString();
    }

    private static String truth(String name, String word) throws InvalidArguments {
        return Booleans.parse(word)
                .map(String::valueOf)
                .orElseThrow(() -> new InvalidArguments("-%s '%s' must be true or false".formatted(name, word)));
    }

    private CloudinitFlags withOem() throws InvalidArguments {
        String oem = value("oem");
        if (oem.isEmpty()) {
            return this;
        }
        Map<String, String> preset = OEMS.get(oem);
        if (preset == null) {
            throw new InvalidArguments("unknown value -oem '%s'; the values are %s"
                    .formatted(oem, String.join(", ", new TreeSet<>(OEMS.keySet()))));
        }
        Map<String, String> all = new LinkedHashMap<>(values);
        all.putAll(preset);
        return new CloudinitFlags(all);
    }

    private CloudinitFlags checked() throws InvalidArguments {
        String netconf = value("convert-netconf");
        if (!netconf.isEmpty() && NetconfFormat.of(netconf).isEmpty()) {
            throw new InvalidArguments(
                    "unknown format -convert-netconf '%s'; the formats are %s".formatted(netconf, NetconfFormat.WORDS));
        }
        return this;
    }

    boolean has(String name) {
        return value(name).equals("true");
    }

    String value(String name) {
        return values.getOrDefault(name, "");
    }

    /// The datasources of the command line.
    ///
    /// @throws InvalidArguments when there is none
    SourceOptions sources() throws InvalidArguments {
        SourceOptions sources = new SourceOptions();
        given("from-file").forEach(value -> sources.file(Path.of(value)));
        given("from-url").forEach(sources::url);
        given("from-configdrive").forEach(value -> sources.configDrive(Path.of(value)));
        given("from-ec2-metadata").forEach(sources::ec2);
        given("from-gce-metadata").forEach(sources::gce);
        given("from-digitalocean-metadata").forEach(sources::digitalOcean);
        given("from-packet-metadata").forEach(sources::packet);
        given("from-waagent").forEach(value -> sources.waagent(Path.of(value)));
        given("from-vmware-ovf-env").forEach(value -> sources.ovfEnvironment(Path.of(value)));
        if (has("from-metadata-service")) {
            sources.ec2(Ec2.ADDRESS);
        }
        sources.cloudSigma(has("from-cloudsigma-metadata"));
        sources.vmware(has("from-vmware-guestinfo"));
        sources.procCmdline(has("from-proc-cmdline"));
        sources.convertNetconf(value("convert-netconf"));
        sources.ignoreFailure(has("ignore-failure"));
        if (sources.isEmpty()) {
            throw new InvalidArguments("no datasource; name one: "
                    + String.join(
                            ", ",
                            new TreeSet<>(DEFAULTS.keySet())
                                    .stream()
                                            .filter(name -> name.startsWith("from-"))
                                            .map(name -> "-" + name)
                                            .toList()));
        }
        return sources;
    }

    private List<String> given(String name) {
        return value(name).isEmpty() ? List.of() : List.of(value(name));
    }

    private static String names() {
        Set<String> all = new TreeSet<>(DEFAULTS.keySet());
        all.addAll(SWITCHES);
        return "-" + String.join(", -", all);
    }
}
