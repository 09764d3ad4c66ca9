package io.muster.http.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProxyRulesTest {
    private static final URI PROXY = URI.create("http://proxy:3128");
    private static final URI OTHER = URI.create("http://other:8080");

    @Test
    void eachSchemeHasItsVariableAndTheFirstStandsForBoth() {
        ProxyRules both = ProxyRules.of(Map.of("http_proxy", "http://proxy:3128", "HTTPS_PROXY", "other:8080"));
        assertEquals(PROXY, both.to(false, "example.com", 80));
        assertEquals(OTHER, both.to(true, "example.com", 443));

        ProxyRules one = ProxyRules.of(Map.of("HTTP_PROXY", "proxy:3128", "http_proxy", "other:8080"));
        assertEquals(PROXY, one.to(true, "example.com", 443));
        assertNull(ProxyRules.of(Map.of("https_proxy", "proxy:3128")).to(false, "example.com", 80));
        assertNull(ProxyRules.of(Map.of("http_proxy", "ftp://proxy")).to(false, "example.com", 80));
    }

    @Test
    void thisMachineIsAskedDirectly() {
        ProxyRules proxies = ProxyRules.of(Map.of("http_proxy", "proxy:3128"));

        for (String host : new String[] {"localhost", "127.0.0.1", "127.8.9.10", "::1"}) {
            assertNull(proxies.to(false, host, 80), host);
        }
        assertEquals(PROXY, proxies.to(false, "10.0.0.1", 80));
    }

    @Test
    void hostsNetworksAndPortsCanBeSpared() {
        ProxyRules proxies = ProxyRules.of(Map.of(
                "http_proxy", "proxy:3128", "no_proxy", "example.com, .corp *.lan,10.0.0.0/8,192.0.2.7,host:81"));

        for (String host :
                new String[] {"example.com", "a.example.com", "EXAMPLE.com", "a.corp", "b.lan", "10.1.2.3", "192.0.2.7"
                }) {
            assertNull(proxies.to(false, host, 80), host);
        }
        assertNull(proxies.to(false, "host", 81));
        for (String host : new String[] {"host", "notexample.com", "11.1.2.3", "192.0.2.77"}) {
            assertEquals(PROXY, proxies.to(false, host, 80), host);
        }
        assertNull(ProxyRules.of(Map.of("http_proxy", "proxy:3128", "NO_PROXY", "*"))
                .to(false, "a", 80));
    }

    @Test
    void aProxyGivenByHandIsForEverybody() {
        assertEquals(PROXY, ProxyRules.through("proxy:3128").to(true, "localhost", 1));
        assertThrows(IllegalArgumentException.class, () -> ProxyRules.through("http://"));
    }
}
