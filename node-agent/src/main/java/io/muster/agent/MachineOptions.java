package io.muster.agent;

import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.TokenPlaceholder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/// Options for settings of the machine that otherwise come from its platform.
final class MachineOptions {
    @Option(
            names = "--hostname",
            paramLabel = "NAME",
            description = "hostname, unless user-data sets one; also the default member name")
    private @Nullable String hostname;

    @Option(names = "--private-ipv4", paramLabel = "IP", description = "value of $private_ipv4")
    private @Nullable String privateIpv4;

    @Option(names = "--public-ipv4", paramLabel = "IP", description = "value of $public_ipv4")
    private @Nullable String publicIpv4;

    @Option(names = "--private-ipv6", paramLabel = "IP", description = "value of $private_ipv6")
    private @Nullable String privateIpv6;

    @Option(names = "--public-ipv6", paramLabel = "IP", description = "value of $public_ipv6")
    private @Nullable String publicIpv6;

    @Option(
            names = "--ssh-key-name",
            paramLabel = "NAME",
            defaultValue = "coreos-cloudinit",
            description = "name of the SSH key set (default ${DEFAULT-VALUE})")
    private String keyName = "coreos-cloudinit";

    @ArgGroup
    private @Nullable Discovery discovery;

    /// The two options for the value of `<token>`.
    static final class Discovery {
        @Option(names = "--discovery", paramLabel = "URL", description = "replaces the URL that ends in <token>")
        private @Nullable String url;

        @Option(names = "--token", paramLabel = "TOKEN", description = "replaces the <token> placeholder")
        private @Nullable String token;
    }

    @Nullable
    String hostname() {
        return hostname;
    }

    String keyName() {
        return keyName;
    }

    void nameKeys(String name) {
        keyName = name;
    }

    Addresses addresses() {
        return new Addresses(publicIpv4, privateIpv4, publicIpv6, privateIpv6);
    }

    /// Fills in the token from the command line.
    ///
    /// @param source of the data, for the message
    UserData fillToken(UserData data, String source) throws CommandFailed {
        if (discovery == null || data.documents().isEmpty()) {
            return data;
        }
        if (data.documents().stream().noneMatch(TokenPlaceholder::isIn)) {
            throw new CommandFailed("user-data %s has no %s to fill in; omit --discovery and --token"
                    .formatted(source, TokenPlaceholder.TEXT));
        }
        String filling = filling(discovery);
        return data.mapDocuments(text -> TokenPlaceholder.fill(text, filling));
    }

    private static String filling(Discovery discovery) throws CommandFailed {
        if (discovery.url != null && !discovery.url.matches("https?://[^/\\s]+/\\S+")) {
            throw new CommandFailed("--discovery %s is not the URL of a token; create one: curl URL/new?size=3"
                    .formatted(discovery.url));
        }
        if (discovery.token != null && !discovery.token.matches("[^\\s/:\"']+")) {
            throw new CommandFailed(
                    "--token %s is not a token; give a whole URL with --discovery".formatted(discovery.token));
        }
        return discovery.url != null ? discovery.url : String.valueOf(discovery.token);
    }
}
