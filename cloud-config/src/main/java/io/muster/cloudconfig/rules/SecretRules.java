package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.EtcdOptions;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.etcd.SecretFlags;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Rules for the cluster secret of a member, and for the settings that it restricts.
record SecretRules(DeclaredMember member, Report.Builder report) {
    private static final String STOPS = ": the member will not start";
    private static final String SIZE = "cluster_size";
    private static final String HOSTS = "cluster_secret_hosts";

    static void checkValues(List<DeclaredMember> sections, Report.Builder report) {
        Set<ClusterSecret> secrets = new HashSet<>();
        for (DeclaredMember member : sections) {
            var rules = new SecretRules(member, report);
            if (rules.secret().filter(secrets::add).isPresent() && secrets.size() > 1) {
                rules.error(
                        SecretOption.KEY, "coreos.etcd and coreos.etcd2 have different cluster secrets", "keep one");
            }
        }
    }

    private Optional<ClusterSecret> secret() {
        Map<String, Value> given = member.options().values();
        if (given.containsKey(SecretOption.FILE_KEY) && given.containsKey(SecretOption.KEY)) {
            error(SecretOption.FILE_KEY, "cluster_secret and cluster_secret_file exclude each other", "keep one");
        } else if (given.containsKey(SecretOption.FILE_KEY) && !member.hasSecret()) {
            error(SecretOption.FILE_KEY, "cluster_secret_file is empty", "name a file, or remove the key");
        }
        try {
            return given.get(SecretOption.KEY) instanceof Value.Text text
                    ? Optional.of(ClusterSecret.parse(text.value()))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            error(SecretOption.KEY, String.valueOf(e.getMessage()), "");
            return Optional.empty();
        }
    }

    void check(Value.Section document, Deployment deployment) {
        if (member.lacks(SecretOption.FILE_KEY)) {
            Stream.of(SIZE, HOSTS, SecretOption.TRANSITION_KEY)
                    .filter(option -> member.has(option)
                            && !member.get(option).orElseThrow().isEmpty())
                    .forEach(option -> warn(
                            member.at(option),
                            option
                                    + (option.equals(SIZE)
                                            ? " has no effect without a cluster secret"
                                            : " needs a cluster secret" + STOPS),
                            "set cluster_secret, or remove " + option));
        }
        if (!member.hasSecret()) {
            return;
        }
        options(SecretFlags.REPLACED)
                .forEach(option -> warn(
                        member.at(option),
                        option + " cannot be combined with a cluster secret" + STOPS,
                        "remove it; the secret provides all certificates"));
        if (OptionValues.isV04(member.options())) {
            warn(member.at("compat"), "compat: 0.4 cannot be combined with a cluster secret" + STOPS, "remove compat");
        }
        size(deployment);
        document.section("coreos")
                .flatMap(coreos -> coreos.section(OptionSection.FLEET.key()))
                .ifPresent(this::fleetApi);
        if (member.requiresTls()) {
            options(SecretFlags.URLS)
                    .forEach(
                            option -> member.get(option)
                                    .flatMap(SecretFlags::plainUrl)
                                    .ifPresent(
                                            url -> warn(
                                                    member.at(option),
                                                    "%s has %s, but a cluster secret needs TLS"
                                                                    .formatted(option, Quoted.of(url))
                                                            + STOPS,
                                                    "use https, or set cluster_secret_transition while an existing cluster adopts the secret")));
            document.section("coreos").ifPresent(this::clients);
        }
    }

    private Stream<String> options(List<String> flags) {
        return flags.stream().map(flag -> flag.replace('-', '_')).filter(member::has);
    }

    private void size(Deployment deployment) {
        long size = Long.parseLong(member.get(SIZE)
                .orElse(EtcdOptions.flagOf(SIZE, false).orElseThrow().preset()));
        if (size == 0) {
            warn(member.at(SIZE), "cluster_size is 0" + STOPS, "use the size of the discovery token");
        }
        if (size <= 0
                || !member.knows(SIZE)
                || member.mayBeProxy()
                || member.first("discovery", "discovery_token").isEmpty()) {
            return;
        }
        Position at = member.at(member.has(SIZE) ? SIZE : SecretOption.FILE_KEY);
        String subject = member.has(SIZE) ? "cluster_size is" : "cluster_size defaults to";
        Integer token = deployment.tokenSize();
        Integer machines = deployment.machines();
        if (token != null && token != size) {
            report.warning(
                    at,
                    FindingCode.CLUSTER_SIZE,
                    "%s %d, and the discovery token has size %d".formatted(subject, size, token) + STOPS,
                    "make the numbers equal");
        } else if (token == null && machines != null) {
            new ClusterSizeRules(machines, report).compare(at, subject, (int) Math.min(size, Integer.MAX_VALUE));
        }
    }

    private void clients(Value.Section coreos) {
        String useLocal = "remove it to use this machine's member";
        plainEndpoint(coreos, OptionSection.FLEET, "etcd_servers", useLocal);
        plainEndpoint(coreos, OptionSection.LOCKSMITH, "endpoint", useLocal);
        String useFiles =
                "use https in etcd_endpoints, and set etcd_cafile, etcd_certfile and etcd_keyfile to files from etcdctl cert issue";
        plainEndpoint(coreos, OptionSection.FLANNEL, "etcd_endpoints", useFiles);
        coreos.section(OptionSection.FLANNEL.key())
                .filter(flannel -> flannel.text("etcd_endpoints").isEmpty())
                .ifPresent(flannel -> warn(
                        flannel.at(),
                        "flannel connects without TLS by default, which a member with a cluster secret refuses",
                        useFiles));
    }

    /// Without these options, a TCP socket of fleet rejects every client.
    private void fleetApi(Value.Section fleet) {
        String remedy = "use fleetctl --tunnel, or api_certfile, api_keyfile and api_cafile instead";
        if (fleet.values().get("api_open") instanceof Value.Flag(Position at, boolean open) && open) {
            warn(
                    at,
                    "api_open bypasses the cluster secret: anyone who reaches a TCP socket of fleet can run units as root on every machine",
                    remedy);
        } else if (fleet.text("api_certfile").isEmpty()) {
            fleet.text("api_token_file")
                    .ifPresent(file -> warn(
                            file.at(),
                            "the cluster secret does not cover a TCP socket of fleet, so its token is sent without TLS",
                            remedy));
        }
    }

    private void plainEndpoint(Value.Section coreos, OptionSection section, String option, String remedy) {
        coreos.section(section.key()).flatMap(options -> options.text(option)).ifPresent(text -> SecretFlags.plainUrl(
                        text.value())
                .ifPresent(url -> warn(
                        text.at(),
                        "coreos.%s.%s has %s, but a cluster with a secret accepts only TLS"
                                .formatted(section.key(), option, Quoted.of(url)),
                        remedy)));
    }

    private void warn(Position at, String sentence, String remedy) {
        report.warning(at, FindingCode.CLUSTER_SECRET, sentence, remedy);
    }

    private void error(String option, String sentence, String remedy) {
        report.error(member.at(option), FindingCode.CLUSTER_SECRET, sentence, remedy);
    }
}
