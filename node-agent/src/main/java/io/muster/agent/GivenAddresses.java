package io.muster.agent;

import static io.muster.agent.AddressInputs.PRIVATE;

import io.muster.agent.datasource.DeviceAddress;
import io.muster.agent.datasource.Ip;
import io.muster.cloudconfig.document.Addresses;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Takes the addresses from options, the platform and the environment. The user-data may be for another machine, so
/// the interfaces count only for a `coreos.private-network` that none of those matches.
record GivenAddresses(NetworkAddresses.Reader interfaces) implements AddressResolver {
    static final GivenAddresses IMMEDIATE = new GivenAddresses(NetworkAddresses.Reader.IMMEDIATE);

    @Override
    public Resolved resolve(AddressInputs inputs, EarlyNetwork early, PrintWriter err)
            throws IOException, InterruptedException {
        Map<String, String> known = new HashMap<>(inputs.environment());
        known.values().removeIf(String::isEmpty);
        inputs.suggestions().forEach(known::putIfAbsent);
        known.putAll(inputs.given());
        Optional<String> failure = Optional.empty();
        if (inputs.choice().isPresent()) {
            List<DeviceAddress> listed = new ArrayList<>(inputs.network().privateAddresses());
            listed.addAll(inputs.network().publicAddresses());
            String named = known.remove(PRIVATE);
            if (named != null
                    && Ip.isV4(named)
                    && listed.stream().noneMatch(address -> address.ip().equals(named))) {
                listed.add(new DeviceAddress("", named));
            }
            ChosenNetwork chosen = new ChosenNetwork(inputs.choice().get(), inputs.network());
            NetworkAddresses fromPlatform = new NetworkAddresses(listed, List.of(), Set.of());
            try {
                NetworkAddresses candidates = chosen.isIn(fromPlatform) ? fromPlatform : chosen.await(interfaces, err);
                known.put(PRIVATE, chosen.select(candidates, "", err).ip());
            } catch (CommandFailed e) {
                failure = Optional.ofNullable(e.getMessage());
            }
        }
        return new Resolved(Addresses.of(known), List.of(), List.of(), failure);
    }
}
