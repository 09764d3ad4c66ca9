package io.muster.agent.datasource;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.cloudconfig.document.Addresses;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Azure's instance metadata service. Its `userData` can change during the life of a machine, unlike the custom
/// data of [Waagent].
public record AzureMetadata(String url, HttpFetch http) implements Datasource {
    /// The address on every machine.
    public static final String ADDRESS = "http://169.254.169.254/";

    private static final String VERSION = "?api-version=2021-02-01";

    public AzureMetadata {
        url = MetadataService.withSlash(url);
        http = http.with("Metadata", "true");
    }

    @Override
    public String name() {
        return "Azure metadata service " + url;
    }

    @Override
    public boolean isAvailable() throws InterruptedException {
        return http.answers(instance()) || http.answers(userDataUrl());
    }

    @Override
    public byte[] userData() throws FetchFailed, InterruptedException {
        return UserDataEncoding.orPlain(http.text(userDataUrl()).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Metadata metadata() throws FetchFailed, InterruptedException {
        String text = http.text(instance());
        if (text.isEmpty()) {
            return Metadata.NONE;
        }
        JsonNode data = Json.object(text, instance());
        JsonNode compute = data.path("compute");
        String hostname = Json.string(compute.path("osProfile"), "computerName");
        List<String> keys = new ArrayList<>();
        for (JsonNode key : compute.path("publicKeys")) {
            keys.add(key.path("keyData").asText());
        }
        JsonNode nic = data.path("network").path("interface").path(0);
        JsonNode four = nic.path("ipv4").path("ipAddress").path(0);
        JsonNode six = nic.path("ipv6").path("ipAddress").path(0);
        return new Metadata(
                hostname == null ? Json.string(compute, "name") : hostname,
                keys,
                new Addresses(
                        Ip.normal(Json.string(four, "publicIpAddress")),
                        Ip.normal(Json.string(four, "privateIpAddress")),
                        Ip.normal(Json.string(six, "publicIpAddress")),
                        Ip.normal(Json.string(six, "privateIpAddress"))),
                null);
    }

    private String instance() {
        return url + "metadata/instance" + VERSION;
    }

    private String userDataUrl() {
        return url + "metadata/instance/compute/userData" + VERSION + "&format=text";
    }
}
