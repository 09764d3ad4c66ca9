package io.muster.common.net;

import java.util.Collections;
import java.util.List;
import java.util.Properties;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/// A query to the machine's name servers. The JVM's property `java.naming.provider.url` (`dns://host:port`) sets
/// another one.
public final class DnsQuery {
    private DnsQuery() {}

    /// The records of one type, such as `SRV`, as text. Blocks until the name servers respond.
    ///
    /// @throws NamingException when there are none or no server responds
    @SuppressWarnings("BanJNDI") // this provider returns texts, never objects
    public static List<String> records(String name, String type) throws NamingException {
        Properties environment = new Properties();
        environment.setProperty("java.naming.factory.initial", "com.sun.jndi.dns.DnsContextFactory");
        environment.setProperty("com.sun.jndi.dns.timeout.initial", "2000");
        environment.setProperty("com.sun.jndi.dns.timeout.retries", "2");
        InitialDirContext dns = new InitialDirContext(environment);
        try {
            Attribute records = dns.getAttributes(name, new String[] {type}).get(type);
            if (records == null) {
                throw new NamingException("no such host");
            }
            return Collections.list(records.getAll()).stream()
                    .map(String::valueOf)
                    .toList();
        } finally {
            dns.close();
        }
    }
}
