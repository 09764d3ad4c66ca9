package io.muster.agent;

import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Supplies the IPv4 addresses that user-data needs and no option or platform names.
record AddressDetection(TargetSystem target, Interfaces interfaces) {
    private static final String PRIVATE = "COREOS_PRIVATE_IPV4";
    private static final String PUBLIC = "COREOS_PUBLIC_IPV4";

    /// Lists the machine's addresses, the most suitable first.
    @FunctionalInterface
    interface Interfaces {
        List<String> addresses() throws IOException, InterruptedException;
    }

    /// @param steps record what was detected, so that the next boot can tell it from an administrator's setting
    record Detected(Addresses addresses, List<Step> steps) {}

    static AddressDetection live() {
        return new AddressDetection(TargetSystem.LIVE, NetworkAddresses::await);
    }

    /// @param given by options and the platform
    /// @param suggested by the platform, in place of the interfaces
    /// @param environment of this process, which overrides /etc/environment
    Detected complete(
            UserData data, Addresses given, Addresses suggested, Map<String, String> environment, PrintWriter err)
            throws IOException, InterruptedException {
        String recordFile = target.workspace() + "/detected-addresses";
        Map<String, String> previous = variables(recordFile);
        Map<String, String> known = variables("/etc/environment");
        known.putAll(environment);
        known.entrySet().removeAll(previous.entrySet());
        known.values().removeIf(String::isEmpty);
        known.putAll(given.environment());

        Map<String, String> detected = new TreeMap<>(suggested.environment());
        detected.keySet().removeAll(known.keySet());
        keepPrevious(detected, previous);
        known.putAll(detected);
        Map<String, String> found = new TreeMap<>();
        boolean needsPublic = !known.containsKey(PUBLIC) && uses(data, "$public_ipv4", PUBLIC);
        if (needsPublic || (!known.containsKey(PRIVATE) && uses(data, "$private_ipv4", PRIVATE))) {
            List<String> local = new ArrayList<>(interfaces.addresses());
            // a new interface must not move a member to another address
            local.sort(Comparator.comparing((String address) ->
                    !address.equals(known.getOrDefault(PRIVATE, previous.getOrDefault(PRIVATE, "")))));
            if (!local.isEmpty()) {
                found.put(PRIVATE, local.getFirst());
                if (needsPublic) {
                    found.put(
                            PUBLIC,
                            local.stream()
                                    .filter(AddressDetection::isPublic)
                                    .findFirst()
                                    .orElse(local.getFirst()));
                }
                found.keySet().removeAll(known.keySet());
            }
        }
        StringBuilder text = new StringBuilder();
        found.forEach((name, address) -> err.println("%s=%s is taken from the network interface%s"
                .formatted(
                        name,
                        address,
                        name.equals(PRIVATE) && isPublic(address)
                                ? "; it is not a private address, so use a firewall or TLS"
                                : "")));
        detected.putAll(found);
        detected.forEach(
                (name, address) -> text.append(name).append('=').append(address).append('\n'));
        known.putAll(detected);
        return new Detected(
                Addresses.of(known),
                detected.isEmpty()
                        ? List.of()
                        : List.of(new Step.WriteFile(
                                recordFile,
                                Bytes.of(text.toString()),
                                0644,
                                null,
                                "addresses of the network interface")));
    }

    // A member stays at its address for as long as the machine has it.
    private void keepPrevious(Map<String, String> suggested, Map<String, String> previous)
            throws IOException, InterruptedException {
        for (Map.Entry<String, String> entry : suggested.entrySet()) {
            String before = previous.getOrDefault(entry.getKey(), entry.getValue());
            if (!before.equals(entry.getValue()) && interfaces.addresses().contains(before)) {
                entry.setValue(before);
            }
        }
    }

    private static boolean isPublic(String address) {
        return !InetAddress.ofLiteral(address).isSiteLocalAddress();
    }

    private static boolean uses(UserData data, String placeholder, String variable) {
        return Stream.concat(data.documents().stream(), data.scripts().stream().map(script -> script.text()
                        .toString()))
                .anyMatch(text -> text.contains(placeholder) || text.contains(variable));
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
