package io.muster.fleetd.machine;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The identity of this machine's daemons from one boot to the next. Unlike the machine ID and the address, a copy of
/// the disk does not share it.
///
/// @param followsDaemon whether the units directory existed, so that a daemon of any release has run here
record Instance(String id, boolean followsDaemon) {
    /// The file in the units directory: the boot ID, and the instance's.
    static final String FILE = ".instance";

    private static final Logger LOG = LoggerFactory.getLogger(Instance.class);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /// The instance of an earlier daemon of this boot, or a new one.
    static Instance in(Path unitsDirectory) {
        boolean followsDaemon = Files.isDirectory(unitsDirectory);
        Path file = unitsDirectory.resolve(FILE);
        // The boot ID alone does not suffice, because containers share it.
        String boot = read(BOOT_ID) + "/";
        String saved = read(file);
        if (saved.startsWith(boot)) {
            return new Instance(saved.substring(boot.length()), followsDaemon);
        }
        String id = UUID.randomUUID().toString();
        try {
            Files.createDirectories(unitsDirectory);
            Files.writeString(file, boot + id);
        } catch (IOException e) {
            LOG.warn("after a restart, fleetd will wait for its registration to expire: {}", Reason.of(file, e));
        }
        return new Instance(id, followsDaemon);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).stripTrailing();
        } catch (IOException e) {
            return "";
        }
    }
}
