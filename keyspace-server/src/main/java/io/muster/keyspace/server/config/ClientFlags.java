package io.muster.keyspace.server.config;

import io.muster.api.keys.ClientSettings;
import io.muster.common.etcd.HostList;
import io.muster.http.server.AllowedHosts;
import io.muster.http.server.ClientLimits;
import io.muster.http.server.ServerUrl;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The reader of the flags for the client ports.
///
/// @param faults called with invalid values
record ClientFlags(FlagValues values, ServerAddresses addresses, RequestSizes sizes, Consumer<String> faults) {
    private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[^/,\\s]+");

    ClientSettings read() {
        ClientSettings settings = new ClientSettings(
                values.dialect(),
                requestBytes(),
                corsOrigins(),
                hosts(),
                limits(),
                values.isOn("enable-pprof"),
                values.isOn("fleet-lock"),
                !values.isOn("no-ui"),
                servesV2());
        sizes.warning(settings.v2(), values.isOn("enable-v3")).ifPresent(values::warn);
        return settings;
    }

    private boolean servesV2() {
        String stage = values.text("v2-deprecation");
        boolean deprecated = !stage.equals("not-yet");
        if (deprecated && values.isGiven("enable-v2") && values.isOn("enable-v2")) {
            faults.accept("--enable-v2 and --v2-deprecation=" + stage + " are mutually exclusive; remove one of them");
        }
        if (!deprecated && values.isOn("enable-v2")) {
            return true;
        }
        values.warn((deprecated ? "--v2-deprecation=" + stage : "--enable-v2=false")
                + " closes the v2 API. Earlier Muster releases ignored this setting; "
                + (deprecated ? "remove it and " : "") + "set --enable-v2=true to serve the v2 API");
        return false;
    }

    private int requestBytes() {
        int asked = sizes.askedRequest();
        int carried = ClientLimits.requestBytesOfHeap();
        if (asked == 0 && carried < ClientLimits.MOST_REQUEST_BYTES) {
            values.notices()
                    .add("request bodies of up to " + carried
                            + " bytes are accepted, which fits the heap; for larger"
                            + " ones use --max-request-bytes=" + ClientLimits.MOST_REQUEST_BYTES);
        }
        return asked > 0 ? asked : carried;
    }

    private ClientLimits limits() {
        return new ClientLimits(
                values.countOrPreset("max-connections"),
                values.countOrPreset("max-watches"),
                values.countOrPreset("max-pending-writes"),
                sizes.bodyBytes(),
                sizes.singleBodyBytes(),
                values.countOrPreset("max-header-bytes"),
                Duration.ofMillis(values.countOrPreset("client-timeout")));
    }

    // Remote clients may use a host name that this server does not know, for example in containers. On a
    // server that only this machine reaches, an unknown name in a browser's request belongs to a web page.
    private AllowedHosts hosts() {
        String listed = values.text("host-whitelist");
        boolean isGiven = values.isPresent("host-whitelist");
        boolean isOpen =
                isGiven ? listed.isEmpty() : !addresses.listenClients().stream().allMatch(ServerUrl::isLoopback);
        // They matter only on the plain URLs of --cluster-secret-transition.
        Stream<String> certified =
                HostList.parse(values.text(SecretConfig.HOSTS)).stream().filter(HostList::isDnsName);
        return isOpen
                ? AllowedHosts.ANY
                : AllowedHosts.named(
                        Stream.concat(
                                        Stream.concat(
                                                Stream.of(listed.split(",", -1)).map(String::strip), certified),
                                        Stream.of(addresses.listenClients(), addresses.advertiseClients())
                                                .flatMap(List::stream)
                                                .map(ServerUrl::host))
                                .filter(host -> !host.isEmpty())
                                .toList(),
                        !isGiven);
    }

    private List<String> corsOrigins() {
        String text = values.text("cors");
        List<String> origins = text.isEmpty()
                ? List.of()
                : Stream.of(text.split(",", -1)).map(String::strip).toList();
        for (String origin : origins) {
            if (!origin.equals("*") && !ORIGIN.matcher(origin).matches()) {
                faults.accept(
                        "--cors has '" + origin + "', which is not an origin; write http://host:port, or * for all");
            }
        }
        return origins;
    }
}
