package io.muster.mvcc.disk;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The v3 store's share of the process's file descriptors.
public final class OpenFiles {
    private static final int SHARE = 16;
    private static final int MIN = 32;
    private static final int MAX = 512;

    private OpenFiles() {}

    /// What connections must leave free. Two databases are open while a member installs a snapshot.
    public static int reserved() {
        return 2 * perDatabase();
    }

    static int perDatabase() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : -1;
        return limit < 0 ? MAX : Math.clamp(limit / SHARE, MIN, MAX);
    }
}
