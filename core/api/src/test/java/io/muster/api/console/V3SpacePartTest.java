package io.muster.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.clients.Caller;
import io.muster.api.v3.V3Cluster;
import io.muster.api.v3.port.V3Port;
import io.muster.http.page.Assets;
import io.muster.http.page.PageTemplates;
import io.muster.http.server.ClientLimits;
import io.muster.http.server.PortUsage;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.Result;
import java.nio.file.Path;
import java.time.Duration;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class V3SpacePartTest {
    @Test
    void reportThatRunsOutOfTimeSaysSoAndLinksToTheRest(@TempDir Path root) {
        try (V3Cluster cluster = V3Cluster.start(root, 1)) {
            // Long keys fill a step with few rows.
            for (int i = 0; i < 20; i++) {
                cluster.client(1).put("/long/" + i + "k".repeat(500_000), "");
            }
            cluster.client(1).put("/rest", "");
            var port = new V3Port(
                    new V3Port.Source(V3Settings.DEFAULT, () -> cluster.dispatcher(1)),
                    new PortUsage(ClientLimits.DEFAULT, cluster.meters(1)),
                    cluster.meters(1));
            var visit = new V3Visit(port, new ByteArrayEndPoint(), Caller.anonymous("127.0.0.1"), "", "");

            String partial = page(V3SpacePart.read(visit, PageFields.of(""), Duration.ZERO));
            String whole = page(V3SpacePart.read(visit, PageFields.of(""), Duration.ofMinutes(5)));

            assertTrue(partial.contains("This report is incomplete") && partial.contains("<td>at least "), partial);
            assertTrue(partial.contains("%2Flong0\">Count the keys after it"), partial);
            assertFalse(whole.contains("at least"), whole);
            assertTrue(whole.contains("<dt>Keys</dt><dd>21</dd>"), whole);
        }
    }

    private static String page(Result<V3View> result) {
        V3View view = ((Result.Ok<V3View>) result).value();
        assertEquals(200, view.status());
        Banner banner = new Banner(true, true, Banner.Section.V3_KEYS, "", "");
        return new PageTemplates(V3Console.class)
                .compile(view.template())
                .execute(new V3Console.Framed(new Assets(), view.title(), banner, view.part()));
    }
}
