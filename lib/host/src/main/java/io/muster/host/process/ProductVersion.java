package io.muster.host.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The versions of the protocol and of the product.
public final class ProductVersion {
    /// The etcd version whose behaviour is served. Clients choose their behaviour by it.
    public static final String ETCD_SERVER = "2.3.8";

    /// The lowest version among a cluster's members, in etcd's form.
    public static final String ETCD_CLUSTER = "2.3.0";

    private static final String MUSTER = read();

    private ProductVersion() {}

    /// The version of Muster, as set by the build.
    public static String muster() {
        return MUSTER;
    }

    private static String read() {
        try (InputStream in = ProductVersion.class.getResourceAsStream("version.properties")) {
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version", "unknown");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read version.properties from the class path", e);
        }
    }
}
