package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.etcd.UrlSyntax;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What a document tells about the settings of its member. An option is set, absent, or unknown because a unit or file
/// may set it. The rules report nothing that depends on an unknown option.
///
/// @param values what the section passes to the member
/// @param elsewhere the options that units and files may set
/// @param opaque whether every option is unknown
record DeclaredMember(
        OptionSection section,
        Value.Section options,
        Map<String, String> values,
        Set<String> elsewhere,
        boolean opaque) {
    private static final List<String> SOURCES = List.of(
            "discovery", "discovery_srv", "discovery_endpoints", "initial_cluster", "join", "peers", "peers_file");

    /// The member's sections that have options, the one that the machine runs first.
    static List<DeclaredMember> all(Value.Section document) {
        List<Value.Section> units = MemberUnitTexts.units(document);
        List<DeclaredMember> all = new ArrayList<>();
        for (OptionSection section : List.of(OptionSection.ETCD2, OptionSection.ETCD)) {
            document.section("coreos")
                    .flatMap(coreos -> coreos.section(section.key()))
                    .filter(options -> !options.values().isEmpty())
                    .ifPresent(options -> all.add(of(section, options, MemberUnitTexts.of(document))));
        }
        all.sort(Comparator.comparing(member -> !MemberStartRules.isStarted(member.section(), units)));
        return all;
    }

    private static DeclaredMember of(OptionSection section, Value.Section options, MemberUnitTexts texts) {
        Map<String, String> values = OptionValues.of(section, options);
        Set<String> elsewhere = texts.options();
        boolean opaque =
                values.containsKey("config_file") || elsewhere.contains("config_file") || texts.readUnknownFile();
        return new DeclaredMember(section, options, values, elsewhere, opaque);
    }

    boolean knows(String option) {
        return !opaque && !elsewhere.contains(option);
    }

    /// The value of an option that is certainly set.
    Optional<String> get(String option) {
        return Optional.ofNullable(knows(option) ? values.get(option) : null).map(String::strip);
    }

    /// Whether an option is certainly set, and not to false.
    boolean has(String option) {
        return get(option).filter(value -> !value.equals("false")).isPresent();
    }

    /// Whether all these options are certainly absent or false.
    boolean lacks(String... names) {
        return Stream.of(names).allMatch(option -> knows(option) && !has(option));
    }

    /// The first of these options that is certainly set.
    Optional<String> first(String... names) {
        return Stream.of(names).filter(this::has).findFirst();
    }

    /// The position of an option, or else of the section.
    Position at(String option) {
        boolean inline =
                option.equals(SecretOption.FILE_KEY) && !options.values().containsKey(option);
        return options.values()
                .getOrDefault(inline ? SecretOption.KEY : option, options)
                .at();
    }

    /// Whether its section has a cluster secret, or names a file with one.
    boolean hasSecret() {
        return values.containsKey(SecretOption.FILE_KEY);
    }

    /// Whether a cluster secret forbids plain URLs, and makes `https` the default.
    boolean requiresTls() {
        return hasSecret() && lacks(SecretOption.TRANSITION_KEY);
    }

    /// Whether it may be a proxy, which has no name and no peer URLs.
    boolean mayBeProxy() {
        return !knows("proxy")
                || get("proxy").filter(mode -> !mode.equals("off")).isPresent();
    }

    boolean mayBeV04() {
        return !knows("compat") || OptionValues.isV04(options);
    }

    /// The option by which it finds the other members.
    Optional<String> source() {
        return SOURCES.stream().filter(this::has).findFirst();
    }

    /// Whether nothing leads it to other members.
    boolean isAlone() {
        return SOURCES.stream().allMatch(this::lacks);
    }

    /// The peer URLs in `initial_cluster` by name; empty when they are unknown or invalid.
    Map<String, List<UrlSyntax>> initialCluster() {
        Map<String, List<UrlSyntax>> members = new LinkedHashMap<>();
        for (String entry : get("initial_cluster").orElse("").split(",", -1)) {
            String[] parts = entry.strip().split("=", 2);
            List<UrlSyntax> urls = parts.length == 2 ? parse(parts[1]) : List.of();
            if (!entry.isBlank() && (urls.isEmpty() || MemberAddressRules.isOpen(entry))) {
                return Map.of();
            }
            if (!urls.isEmpty()) {
                members.computeIfAbsent(parts[0], _ -> new ArrayList<>()).addAll(urls);
            }
        }
        return members;
    }

    /// The URLs of an option, also of one in the form `host:port`; empty when they are absent, unknown or invalid.
    List<UrlSyntax> urls(String option) {
        String value = get(option).orElse("");
        if (!option.endsWith("addr")) {
            return parse(value);
        }
        String certificate = option.startsWith("peer_") ? "peer_cert_file" : "cert_file";
        return knows(certificate)
                ? parse((has(certificate) || requiresTls() ? "https://" : "http://") + value)
                : List.of();
    }

    private static List<UrlSyntax> parse(String list) {
        try {
            return list.contains("unix://") || list.contains("unixs://") || list.length() > 4096
                    ? List.of()
                    : Stream.of(list.split(",", -1))
                            .map(url -> UrlSyntax.parse(url.strip()))
                            .toList();
        } catch (IllegalArgumentException _) {
            // MemberAddressRules reports it
            return List.of();
        }
    }

    /// Whether a name or host is the same on every machine.
    static boolean isFixed(String text) {
        return !Addresses.hasPlaceholder(text) && !MemberAddressRules.isOpen(text);
    }

    static boolean isIpAddress(String host) {
        return host.matches("[0-9.]++|[0-9a-fA-F]*+:[0-9a-fA-F:.]++");
    }
}
