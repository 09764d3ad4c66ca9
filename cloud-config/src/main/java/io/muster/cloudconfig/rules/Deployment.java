package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Addresses;
import org.jspecify.annotations.Nullable;

/// The known facts about the machines that use a document.
///
/// @param addresses null when the document is checked on another machine
/// @param machines the number of machines, or null
/// @param tokenSize the cluster size of the discovery token, or null
/// @param defaultName the name of a member without `name`; null for the machine ID
public record Deployment(
        @Nullable Addresses addresses,
        @Nullable Integer machines,
        @Nullable Integer tokenSize,
        @Nullable String defaultName) {
    /// No known facts.
    public static final Deployment UNKNOWN = new Deployment(null, null, null);

    public Deployment(@Nullable Addresses addresses, @Nullable Integer machines, @Nullable Integer tokenSize) {
        this(addresses, machines, tokenSize, null);
    }
}
