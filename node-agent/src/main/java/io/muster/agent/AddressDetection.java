package io.muster.agent;

import static io.muster.agent.AddressInputs.PRIVATE;
import static io.muster.agent.AddressInputs.PUBLIC;

import io.muster.agent.datasource.DeviceAddress;
import io.muster.agent.datasource.Ip;
import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.document.PrivateNetworkChoice;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the addresses of the running system, and remembers those that no administrator has set.
record AddressDetection(TargetSystem target, NetworkAddresses.Reader interfaces) implements AddressResolver {
    /// In the record: the interface of the private address, and the `coreos.private-network` that selected it.
    private static final String DEVICE = "PRIVATE_INTERFACE";

    private static final String CHOICE = "PRIVATE_NETWORK";
    private static final Duration DHCP_TIMEOUT = Duration.ofSeconds(30);

    static AddressDetection live() {
        return new AddressDetection(TargetSystem.LIVE, NetworkAddresses.Reader.WAITING);
    }

    @Override
    public Resolved resolve(AddressInputs inputs, EarlyNetwork early, PrintWriter err)
            throws IOException, InterruptedException {
        Map<String, String> previous = variables(recordFile());
        Map<String, String> known = variables("/etc/environment");
        known.putAll(inputs.environment());
        known.entrySet().removeAll(previous.entrySet());
        known.values().removeIf(String::isEmpty);
        known.putAll(inputs.given());

        Map<String, String> detected = new TreeMap<>();
        List<String> warnings = new ArrayList<>();
        boolean needsPublic = inputs.uses(PUBLIC)
                && !known.containsKey(PUBLIC)
                && !inputs.suggestions().containsKey(PUBLIC);
        DefaultAddress fallback = fallback(
                inputs, previous, Optional.ofNullable(inputs.suggestions().get(PRIVATE)));
        Optional<DeviceAddress> selected = Optional.empty();
        if (inputs.choice().isPresent()) {
            known.remove(PRIVATE);
            try {
                selected = Optional.of(choose(inputs, inputs.choice().get(), previous, early, err));
                detected.put(CHOICE, inputs.choice().get().text());
            } catch (CommandFailed e) {
                return new Resolved(Addresses.of(known), List.of(), List.of(), Optional.ofNullable(e.getMessage()));
            }
        } else if (!known.containsKey(PRIVATE) && (inputs.uses(PRIVATE) || needsPublic)) {
            NetworkAddresses local = interfaces.await(
                    found -> inputs.uses(PRIVATE) ? fallback.isSettled(found) : hasAny(found), DHCP_TIMEOUT);
            selected = fallback.select(local);
            selected.filter(_ -> fallback.suggested().isEmpty())
                    .ifPresent(address -> logSource(PRIVATE, address.ip(), err));
            selected.filter(_ -> inputs.uses(PRIVATE))
                    .flatMap(address -> fallback.doubt(address, local))
                    .ifPresent(warnings::add);
        } else if (!known.containsKey(PRIVATE) && fallback.suggested().isPresent()) {
            selected = fallback.select(interfaces.now());
        } else if (inputs.options().privateIpv4() == null && inputs.uses(PRIVATE)) {
            doubtOfPlatform(inputs).ifPresent(warnings::add);
        }
        if (selected.isPresent()) {
            detected.put(PRIVATE, selected.get().ip());
            detected.put(DEVICE, selected.get().device());
            String before = previous.getOrDefault(PRIVATE, selected.get().ip());
            if (!before.equals(selected.get().ip()) && inputs.uses(PRIVATE)) {
                warnings.add(("$private_ipv4 has changed from %s%s to %s; update clients, firewalls and certificate"
                                + " files that name the old address")
                        .formatted(
                                inputs.network().anchors().contains(before) ? "the anchor address " : "",
                                before,
                                selected.get()));
            }
        }
        if (!known.containsKey(PUBLIC)) {
            String own = detected.getOrDefault(PRIVATE, known.getOrDefault(PRIVATE, ""));
            (needsPublic ? detectPublic(fallback, own, err) : suggestedPublic(inputs, previous))
                    .ifPresent(address -> detected.put(PUBLIC, address));
        }
        known.putAll(detected);
        return new Resolved(Addresses.of(known), record(detected), warnings, Optional.empty());
    }

    private DeviceAddress choose(
            AddressInputs inputs,
            PrivateNetworkChoice choice,
            Map<String, String> previous,
            EarlyNetwork early,
            PrintWriter err)
            throws CommandFailed, IOException, InterruptedException {
        ChosenNetwork chosen = new ChosenNetwork(choice, inputs.network());
        if (!chosen.isIn(interfaces.now())) {
            early.start(target, err);
        }
        boolean sameChoice = choice.text().replace(" ", "").equals(previous.get(CHOICE));
        return chosen.select(chosen.await(interfaces, err), sameChoice ? previous.getOrDefault(PRIVATE, "") : "", err);
    }

    private static DefaultAddress fallback(
            AddressInputs inputs, Map<String, String> previous, Optional<String> suggested) {
        return new DefaultAddress(
                Optional.ofNullable(previous.get(PRIVATE))
                        .filter(Ip::isV4)
                        .map(ip -> new DeviceAddress(previous.getOrDefault(DEVICE, ""), ip)),
                suggested,
                inputs.network(),
                inputs.mayHaveCertificateFiles());
    }

    /// A platform with several private networks names the first, which need not be that of the cluster.
    private Optional<String> doubtOfPlatform(AddressInputs inputs) throws IOException, InterruptedException {
        String named = inputs.platform().privateIpv4();
        return named != null && Ip.isV4(named) && inputs.network().hasSeveral()
                ? fallback(inputs, Map.of(), Optional.of(named)).doubt(new DeviceAddress("", named), interfaces.now())
                : Optional.empty();
    }

    /// A public address, or else the private one.
    private Optional<String> detectPublic(DefaultAddress fallback, String own, PrintWriter err)
            throws IOException, InterruptedException {
        // the private address has been waited for, unless it was given
        List<DeviceAddress> local = fallback.usable(
                own.isEmpty() ? interfaces.now() : interfaces.await(AddressDetection::hasAny, DHCP_TIMEOUT));
        Optional<String> found = local.stream()
                .min(Comparator.comparing(DeviceAddress::isPrivate)
                        .thenComparing(address -> !address.ip().equals(own)))
                .map(DeviceAddress::ip);
        found.ifPresent(address -> logSource(PUBLIC, address, err));
        return found;
    }

    /// A member stays at its address for as long as the machine has it.
    private Optional<String> suggestedPublic(AddressInputs inputs, Map<String, String> previous)
            throws IOException, InterruptedException {
        Optional<String> suggested = Optional.ofNullable(inputs.suggestions().get(PUBLIC));
        String before = previous.get(PUBLIC);
        return suggested.isPresent()
                        && before != null
                        && !before.equals(suggested.get())
                        && interfaces
                                .await(
                                        found -> found.has(before)
                                                || found.unconfigured().isEmpty(),
                                        DHCP_TIMEOUT)
                                .has(before)
                ? Optional.of(before)
                : suggested;
    }

    private static boolean hasAny(NetworkAddresses local) {
        return !local.external().isEmpty() || local.unconfigured().isEmpty();
    }

    private static void logSource(String variable, String address, PrintWriter err) {
        err.println("%s=%s is taken from the network interface".formatted(variable, address));
    }

    private List<Step> record(Map<String, String> detected) {
        StringBuilder text = new StringBuilder();
        detected.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        return detected.isEmpty()
                ? List.of()
                : List.of(new Step.WriteFile(
                        recordFile(), Bytes.of(text.toString()), 0644, null, "addresses of the network interface"));
    }

    private String recordFile() {
        return target.workspace() + "/detected-addresses";
    }

    private Map<String, String> variables(String file) throws IOException {
        Map<String, String> variables = new HashMap<>();
        target.disk()
                .read(file)
                .orElse("")
                .lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> variables.put(pair[0].strip(), pair[1].replaceAll("[\"'\\s]", "")));
        return variables;
    }
}
