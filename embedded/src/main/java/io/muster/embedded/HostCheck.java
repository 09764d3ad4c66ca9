package io.muster.embedded;

import java.nio.file.FileSystems;
import java.util.List;
import java.util.stream.Stream;

/// What members need from the host JVM. Without this check, they would fail halfway or at their first client.
final class HostCheck {
    private HostCheck() {}

    static void verify() {
        if (!FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
            throw new MusterException("Muster needs POSIX file permissions, which " + System.getProperty("os.name")
                    + " lacks; use Linux, for example in WSL");
        }
        List<String> missing = Stream.of(
                        "java.logging",
                        "java.naming",
                        "java.net.http",
                        "java.xml",
                        "jdk.management",
                        "jdk.net",
                        "jdk.unsupported")
                .filter(name -> ModuleLayer.boot().findModule(name).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            throw new MusterException("Muster needs the modules " + missing
                    + "; pass --add-modules ALL-DEFAULT,ALL-MODULE-PATH, or add them to the runtime");
        }
        require("org.slf4j.spi.LoggingEventBuilder", "org.slf4j:slf4j-api 2.0 or later");
        // Old versions, which Kafka Streams and others bring, lack this class.
        require("org.rocksdb.TablePropertiesCollectorFactory", "org.rocksdb:rocksdbjni in the version of Muster's POM");
    }

    private static void require(String className, String library) {
        try {
            Class.forName(className, false, HostCheck.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new MusterException(
                    "Muster needs " + library
                            + "; add that dependency, and on the module path pass --add-modules ALL-MODULE-PATH",
                    e);
        }
    }
}
