package io.muster.api.v2;

import static io.muster.api.keys.ClientSettings.DEFAULT;

import io.muster.api.Dialect;
import io.muster.api.keys.ClientSettings;
import io.muster.http.server.ClientLimits;
import java.util.List;

/// The default settings of a client port, each with one change.
public final class TestSettings {
    private TestSettings() {}

    public static ClientSettings in(Dialect dialect) {
        return new ClientSettings(
                dialect,
                DEFAULT.maxRequestBytes(),
                DEFAULT.corsOrigins(),
                DEFAULT.hosts(),
                DEFAULT.limits(),
                DEFAULT.profiles(),
                DEFAULT.fleetLock(),
                DEFAULT.pages(),
                true);
    }

    static ClientSettings withMaxRequestBytes(int bytes) {
        return new ClientSettings(
                DEFAULT.dialect(),
                bytes,
                DEFAULT.corsOrigins(),
                DEFAULT.hosts(),
                DEFAULT.limits(),
                DEFAULT.profiles(),
                DEFAULT.fleetLock(),
                DEFAULT.pages(),
                true);
    }

    static ClientSettings withCorsOrigins(List<String> origins) {
        return new ClientSettings(
                DEFAULT.dialect(),
                DEFAULT.maxRequestBytes(),
                origins,
                DEFAULT.hosts(),
                DEFAULT.limits(),
                DEFAULT.profiles(),
                DEFAULT.fleetLock(),
                DEFAULT.pages(),
                true);
    }

    static ClientSettings within(ClientLimits limits) {
        return new ClientSettings(
                DEFAULT.dialect(),
                DEFAULT.maxRequestBytes(),
                DEFAULT.corsOrigins(),
                DEFAULT.hosts(),
                limits,
                DEFAULT.profiles(),
                DEFAULT.fleetLock(),
                DEFAULT.pages(),
                true);
    }

    static ClientSettings withProfiles() {
        return new ClientSettings(
                DEFAULT.dialect(),
                DEFAULT.maxRequestBytes(),
                DEFAULT.corsOrigins(),
                DEFAULT.hosts(),
                DEFAULT.limits(),
                true,
                DEFAULT.fleetLock(),
                DEFAULT.pages(),
                true);
    }

    static ClientSettings withFleetLock() {
        return new ClientSettings(
                DEFAULT.dialect(),
                DEFAULT.maxRequestBytes(),
                DEFAULT.corsOrigins(),
                DEFAULT.hosts(),
                DEFAULT.limits(),
                DEFAULT.profiles(),
                true,
                DEFAULT.pages(),
                true);
    }

    static ClientSettings withoutPages() {
        return new ClientSettings(
                DEFAULT.dialect(),
                DEFAULT.maxRequestBytes(),
                DEFAULT.corsOrigins(),
                DEFAULT.hosts(),
                DEFAULT.limits(),
                DEFAULT.profiles(),
                DEFAULT.fleetLock(),
                false,
                true);
    }
}
