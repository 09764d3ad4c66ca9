package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SettingsHelpTest {
    @Test
    void helpShowsTheActualDefaults() {
        String file = DaemonCommand.USAGE
                .lines()
                .filter(line -> line.matches(" +\\w+=.*"))
                .map(line -> line.strip().replaceFirst(" .*", ""))
                .collect(Collectors.joining("\n"));
        Options documented = Options.read(file, Map.of());

        assertEquals("30s", documented.text("agent_ttl", "missing from the help"));
        assertEquals(values(Options.read("", Map.of())), values(documented));
    }

    private static List<Object> values(Options options) {
        return List.of(
                options.etcdServers(),
                options.etcdCredentials(),
                options.etcdKeyPrefix(),
                options.etcdRequestTimeout(),
                options.publicIp(),
                options.metadata(),
                options.agentTtl(),
                options.engineReconcileInterval(),
                options.unitsDirectory(),
                options.tokenLimit(),
                options.apiClientTimeout(),
                options.access());
    }
}
