package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OptionsTest {
    private static Options file(String text) {
        return Options.read(text, Map.of());
    }

    @Test
    void anEmptyFileGivesTheDefaults() {
        Options options = file("");
        assertEquals(Duration.ofSeconds(30), options.agentTtl());
        assertEquals(Duration.ofSeconds(2), options.engineReconcileInterval());
        assertEquals(2, options.etcdServers().size());
        assertEquals(100, options.tokenLimit());
        assertEquals(Optional.empty(), options.publicIp());
    }

    @Test
    void theEnvironmentWinsOverTheFile() {
        Options options = Options.read(
                "# a note\npublic_ip=\"10.0.0.1\"\nagent_ttl='1m30s'\ndisable_engine=true\n",
                Map.of("FLEET_PUBLIC_IP", "10.0.0.2", "PATH", "/bin"));
        assertEquals(Optional.of("10.0.0.2"), options.publicIp());
        assertEquals(Duration.ofSeconds(90), options.agentTtl());
        assertTrue(options.flag("disable_engine"));
    }

    @Test
    void metadataAndServersAreReadAsPeopleWriteThem() {
        Options options = file("metadata= a = 1 , b=x=y,nonsense,a=2\netcd_servers=[\"http://a:1\", \"http://b:2\"]\n");
        assertEquals(Map.of("a", "2", "b", "x=y"), options.metadata());
        assertEquals(List.of(URI.create("http://a:1"), URI.create("http://b:2")), options.etcdServers());
    }

    @Test
    void aServerMayHaveAnAddressInBrackets() {
        List<URI> servers = List.of(URI.create("http://[::1]:2379"), URI.create("http://[::2]"));
        assertEquals(
                servers, file("etcd_servers=http://[::1]:2379, http://[::2]").etcdServers());
        assertEquals(
                servers,
                file("etcd_servers=[\"http://[::1]:2379\",\"http://[::2]\"]").etcdServers());
    }

    private static void refuse(String file, String message, Consumer<Options> reading) {
        var refusal = assertThrows(IllegalArgumentException.class, () -> reading.accept(file(file)));
        assertEquals(message, refusal.getMessage());
    }

    @Test
    void aWrongValueIsNamedWithTheRemedy(@TempDir Path directory) throws Exception {
        refuse("[Section]", "expected name=value, not: [Section]", Options::agentTtl);
        String duration = "agent_ttl must be a duration from 1s to 24h, such as 30s or 1m30s, not ";
        refuse("agent_ttl=30", duration + "\"30\"", Options::agentTtl);
        refuse("agent_ttl=25h", duration + "\"25h\"", Options::agentTtl);
        refuse("token_limit=x", "token_limit must be a number above 0 such as 100.0, not \"x\"", Options::tokenLimit);
        String servers = "etcd_servers must be URLs such as http://127.0.0.1:2379, not ";
        refuse("etcd_servers=host", servers + "\"host\"", Options::etcdServers);
        refuse("etcd_servers=http://a b", servers + "\"http://a b\"", Options::etcdServers);
        refuse(
                "disable_engine=maybe",
                "disable_engine must be true or false, not maybe",
                options -> options.flag("disable_engine"));
        Path none = directory.resolve("none");
        refuse(
                "api_token_file=" + none,
                "api_token_file must be a file that fleetd can read, not " + none,
                Options::access);
        Path empty = Files.createFile(directory.resolve("token"));
        refuse(
                "api_token_file=" + empty,
                "api_token_file " + empty + " is empty: write a long random word to it",
                Options::access);
        refuse(
                "api_cafile=" + empty,
                "api_cafile needs api_certfile and api_keyfile as well, which the API shows to its clients",
                Options::access);
        refuse("api_certfile=" + empty, "api_certfile and api_keyfile go together: give both", Options::access);
    }

    @Test
    void whatIsIgnoredIsTold() {
        assertEquals(
                List.of(
                        "verify_units is no longer supported, and ignored",
                        "metadata must be pairs such as disk=ssd,zone=b; ignored: \"fast\""),
                file("metadata=a=1,fast,\nverify_units=true").ignored());
    }
}
