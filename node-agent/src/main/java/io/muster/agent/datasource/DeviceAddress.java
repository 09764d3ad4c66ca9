package io.muster.agent.datasource;

import java.net.Inet4Address;
import java.util.List;

/// An IPv4 address on a network interface.
///
/// @param device empty when the platform does not name it
public record DeviceAddress(String device, String ip) {
    public boolean isPrivate() {
        return Inet4Address.ofLiteral(ip).isSiteLocalAddress();
    }

    /// Whether one of the addresses is public and on the same interface. A private address there is mostly the
    /// platform's own, like DigitalOcean's anchor address, and other machines cannot reach it.
    public boolean isBesidePublic(List<DeviceAddress> all) {
        return !device.isEmpty() && all.stream().anyMatch(other -> other.device.equals(device) && !other.isPrivate());
    }

    @Override
    public String toString() {
        return device.isEmpty() ? ip : ip + " on " + device;
    }
}
