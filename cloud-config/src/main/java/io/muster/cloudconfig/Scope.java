package io.muster.cloudconfig;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// How much of the user-data Muster applies.
public enum Scope {
    /// Everything, like coreos-cloudinit.
    ALL,
    /// Only the `coreos` section. cloud-init applies the rest, and gives some keys another meaning.
    COREOS;

    /// The scope with this printed name.
    public static Optional<Scope> of(String name) {
        return Arrays.stream(values())
                .filter(scope -> scope.toString().equals(name))
                .findFirst();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
