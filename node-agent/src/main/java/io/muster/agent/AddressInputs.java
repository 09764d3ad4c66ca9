package io.muster.agent;

import io.muster.agent.datasource.Datasource;
import io.muster.agent.datasource.Metadata;
import io.muster.agent.datasource.PlatformNetwork;
import io.muster.cloudconfig.CloudConfigParser;
import io.muster.cloudconfig.Scope;
import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.PrivateNetworkChoice;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Everything that decides the addresses of a machine, except its interfaces and earlier boots.
///
/// @param options from the command line
/// @param platform from a metadata service
/// @param suggested by the platform, in place of the interfaces
/// @param choice of the user-data; empty if an option overrides it
/// @param environment of this process
record AddressInputs(
        UserData data,
        Addresses options,
        Addresses platform,
        Addresses suggested,
        PlatformNetwork network,
        Optional<PrivateNetworkChoice> choice,
        Map<String, String> environment) {
    static final String PRIVATE = "COREOS_PRIVATE_IPV4";
    static final String PUBLIC = "COREOS_PUBLIC_IPV4";

    private static final Pattern CERTIFICATE_FILE = Pattern.compile("(?i)cert[-_]file|config[-_]file");

    static AddressInputs of(Datasource source, Metadata metadata, UserData data, Scope scope, Addresses options)
            throws InterruptedException {
        return new AddressInputs(
                data,
                options,
                source.suggestsAddresses() ? Addresses.NONE : metadata.addresses(),
                source.suggestsAddresses() ? metadata.addresses() : Addresses.NONE,
                source.platformNetwork(),
                options.privateIpv4() == null ? CloudConfigParser.privateNetwork(data, scope) : Optional.empty(),
                System.getenv());
    }

    /// The variables that override the environment.
    Map<String, String> given() {
        Map<String, String> variables = new TreeMap<>(platform.environment());
        variables.values().removeIf(String::isEmpty);
        variables.putAll(options.environment());
        return variables;
    }

    /// The variables that the environment overrides.
    Map<String, String> suggestions() {
        Map<String, String> variables = new TreeMap<>(network.addresses().environment());
        variables.keySet().removeIf(name -> !uses(name));
        variables.putAll(suggested.environment());
        return variables;
    }

    /// Whether the user-data has this variable or its placeholder.
    boolean uses(String variable) {
        String placeholder = variable.replace("COREOS_", "$").toLowerCase(Locale.ROOT);
        return texts().anyMatch(text -> text.contains(placeholder) || text.contains(variable));
    }

    /// Whether the member may have certificates in files, which do not follow it to another address.
    boolean mayHaveCertificateFiles() {
        return texts().anyMatch(CERTIFICATE_FILE.asPredicate());
    }

    private Stream<String> texts() {
        return Stream.concat(data.documents().stream(), data.scripts().stream().map(script -> script.text()
                .toString()));
    }
}
