package io.muster.common.admission;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The v3 store's share of the process's file descriptors. It is not in `mvcc`, which a v2-only member never loads.
public final class StoreDescriptors {
    private static final int SHARE = 16;
    private static final int MIN = 32;
    private static final int MAX = 512;

    private StoreDescriptors() {}

    /// What connections must leave free. Two databases are open while a member installs a snapshot.
    public static int reserved() {
        return 2 * perDatabase();
    }

    public static int perDatabase() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : -1;
        return limit < 0 ? MAX : Math.clamp(limit / SHARE, MIN, MAX);
    }
}
