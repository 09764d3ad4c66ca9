package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.api.console.ClientsConsole;
import io.muster.api.console.V3ConsoleRoutes;
import io.muster.http.server.AllowedHosts;
import io.muster.http.server.ClientLimits;
import java.util.List;

/// The settings of a client port.
///
/// @param maxRequestBytes the largest request body; beyond it the response is 413
/// @param corsOrigins the origins of web pages that browsers may use the member from; `*` for all
/// @param hosts the host names that the port accepts
/// @param limits the limits of the port
/// @param profiles whether to serve profiles of the process
/// @param fleetLock whether to serve the reboot lock to FleetLock's clients
/// @param pages whether to serve pages to browsers
/// @param v2 whether to serve anything but monitoring and v3
public record ClientSettings(
        Dialect dialect,
        int maxRequestBytes,
        List<String> corsOrigins,
        AllowedHosts hosts,
        ClientLimits limits,
        boolean profiles,
        boolean fleetLock,
        boolean pages,
        boolean v2) {
    /// The settings of a server without flags.
    public static final ClientSettings DEFAULT = new ClientSettings(
            Dialect.V2_3, 16 << 20, List.of(), AllowedHosts.ANY, ClientLimits.DEFAULT, false, false, true, true);

    // Listing what stays open keeps every new route closed.
    private static final List<String> NOT_V2 = List.of(
            "/health",
            "/muster",
            "/version",
            "/metrics",
            "/livez",
            "/readyz",
            "/debug",
            "/v3",
            "/v3beta",
            "/assets",
            ClientsConsole.PATH,
            V3ConsoleRoutes.PREFIX);

    public ClientSettings {
        corsOrigins = List.copyOf(corsOrigins);
    }

    /// Whether `--enable-v2=false` closes this clean, decoded path.
    public boolean closes(String path) {
        return !v2 && isV2(path);
    }

    /// Whether a clean, decoded path belongs to the v2 API.
    public static boolean isV2(String path) {
        return NOT_V2.stream().noneMatch(open -> path.equals(open) || path.startsWith(open + "/"));
    }
}
