package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.Flag;
import io.muster.host.process.StartFailure;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModeSettingsTest {
    @Test
    void printedVersionFollowsFlagsAndVariables() throws StartFailure {
        assertEquals("2.3.8", version(Map.of(), "--enable-v3=false", "--snapshot-count=5"));
        assertEquals("3.6.14", version(Map.of("ETCD_COMPAT", "3.6")));
        assertEquals("3.5.30", version(Map.of("ETCD_AUTO_COMPACTION_MODE", "revision")));
        assertEquals("3.5.30", version(Map.of(), "--max-request-bytes=100000"));
        assertEquals("2.3.8", version(Map.of("ETCD_LOG_LEVEL", "info"), "--compat=2.3"));
    }

    @Test
    void etcd36HasJsonLogsAndNoPortsOfEtcd04() throws StartFailure {
        ServerConfig newer = ServerConfig.parse(List.of("--compat=3.6"), Map.of());
        assertEquals(List.of("http://localhost:2379"), newer.clientUrls());
        assertEquals(List.of("http://localhost:2380"), newer.peerUrls());
        assertTrue(newer.logging().json());

        ServerConfig older = ServerConfig.parse(List.of("--compat=3.5"), Map.of());
        assertEquals(2, older.clientUrls().size());
        assertFalse(older.logging().json());
    }

    @Test
    void repeatedFeatureGatesAccumulate() {
        FlagValues values = new FlagValues(
                List.of(
                        "--feature-gates=InitialCorruptCheck=true",
                        "--feature-gates=FastLeaseKeepAlive=false,PriorityRequest=true"),
                Map.of());

        assertEquals(List.of(), values.usageFaults());
        assertTrue(Flag.Kind.FeatureGates.isOn(values.text("feature-gates"), "InitialCorruptCheck"));
    }

    private static String version(Map<String, String> variables, String... flags) throws StartFailure {
        List<String> line =
                Stream.concat(Stream.of(flags), Stream.of("--version")).toList();
        String text = ((Invocation.Print) Invocation.of(line, variables)).text();
        return text.substring("etcd Version: ".length(), text.indexOf('\n'));
    }
}
