package io.muster.keyspace.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.Prerequisites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Prometheus evaluates the alerting rules against outages and healthy clusters.
@Tag("integration")
class AlertRulesTest {
    @Test
    void alertsFireForOutagesOnly() throws Exception {
        String promtool = Prerequisites.program("promtool", "prometheus").toString();

        Process process = new ProcessBuilder(promtool, "test", "rules", "../docs/monitoring/alerts-test.yaml")
                .redirectErrorStream(true)
                .start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
