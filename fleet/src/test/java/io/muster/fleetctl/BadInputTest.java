package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.fleetd.api.Access;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BadInputTest extends WithCluster {
    @Test
    void aFileThatIsMissing() {
        refused(
                "Error creating units: unable to find Unit(none.service) in Registry or on filesystem\n",
                "start",
                "none");
        refused(
                "Error creating units: failed getting Unit(none@1.service) from template:"
                        + " unable to find template Unit(none@.service) in Registry or on filesystem\n",
                "start",
                "none@1.service");
    }

    @Test
    void aDirectoryInsteadOfAFile() throws IOException {
        Path folder = Files.createDirectory(dir.resolve("a.service"));
        refused(
                "Error creating units: failed getting Unit(" + folder + ") from file: read " + folder
                        + ": is a directory\n",
                "submit",
                folder.toString());
    }

    @Test
    void aFileWithAWrongLine() throws IOException {
        String file = file("a.service", "[Service]\nExecStart\n");
        refused(
                "Error creating units: failed getting Unit(" + file + ") from file:"
                        + " unexpected newline encountered while parsing option name: no '=' in line: ExecStart\n",
                "submit",
                file);
    }

    @Test
    void aRequirementThatFleetDoesNotKnow() throws IOException {
        String file = file("a.service", "[X-Fleet]\nSorcery=on\n");
        CommandLine line = run("submit", file);
        assertEquals("Unit a.service inactive\n", line.out());
        String warning = " WARN Unit a.service: unrecognized requirement in [X-Fleet] section: \"Sorcery\"\n";
        assertTrue(line.err().endsWith(warning), line.err());
    }

    @Test
    void aNameWithoutATypeIsAService() throws IOException {
        String file = file("a", "[Service]\nExecStart=/bin/true\n");
        assertEquals(new CommandLine(0, "Unit a.service inactive\n", ""), run("submit", file));
    }

    @Test
    void earlierUnitsStayWhenALaterOneIsMissing() throws IOException {
        String file = file("a.service", "[Service]\nExecStart=/bin/true\n");
        refused(
                "Error creating units: unable to find Unit(none.service) in Registry or on filesystem\n",
                "submit",
                file,
                "none");
        assertTrue(cluster.registry.unit("a.service").isPresent());
    }

    @Test
    void noNamesAtAll() {
        assertEquals(new CommandLine(0, "", "No units given\n"), run("start"));
        refused("One unit file must be provided\n", "cat");
    }

    @Test
    void anApiThatIsAway() {
        CommandLine line = run("--endpoint=unix://" + dir.resolve("nobody.sock"), "list-machines");
        assertEquals(1, line.exitCode());
        assertTrue(line.err().startsWith("Error retrieving list of active machines from fleet API ("), line.err());
        assertEquals(4, line.err().lines().count());
    }

    @Test
    void anEndpointWithoutAScheme() {
        refused("""
                Unable to initialize client: URL scheme undefined
                "127.0.0.1:1" needs one: unix:///var/run/fleet.sock or http://HOST:PORT
                """, "--endpoint=127.0.0.1:1", "list-units");
    }

    @Test
    void unknownWordsAreFailures() {
        refused(
                "unknown command \"sart\" for \"fleetctl\"\nRun \"fleetctl help\" for the commands.\n",
                "sart",
                "a.service");
        refused("unknown flag: --sorcery\nRun \"fleetctl help\" for the options.\n", "start", "--sorcery", "a.service");
        refused(
                "invalid value \"x\" for --block-attempts: give a number from 0 up\n",
                "start",
                "--block-attempts=x",
                "a.service");
    }

    @Test
    void aDaemonOfTheOriginalCannotMoveUnits() throws IOException {
        HttpServer original = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        original.createContext("/fleet/v1/machines", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"machines\":[{\"id\":\"0a\"}]}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        original.start();
        try {
            refused(
                    "This fleetd cannot move units. The keyspace can: add --driver=etcd, and let --endpoint name its"
                            + " members (default http://127.0.0.1:2379,http://127.0.0.1:4001).\n",
                    "drain",
                    "0a",
                    "--endpoint=http://127.0.0.1:" + original.getAddress().getPort());
        } finally {
            original.stop(0);
        }
    }

    @Test
    void anUnknownDriver() {
        refused(
                "Unable to initialize client: --driver=magic is none: use API or etcd\n",
                "--driver=magic",
                "list-units");
    }

    @Test
    void anApiThatAsksForAToken() throws Exception {
        cluster.api.admit(new Access(false, Optional.of("s3cret"), Optional.empty()));
        CommandLine refusal = run("list-machines");
        assertTrue(
                refusal.err().startsWith("Error retrieving list of active machines: googleapi: Error 403: over TCP"),
                refusal.err());
        assertTrue(
                refusal.err()
                        .endsWith("\nThe API may want a token: give its file by --api-token-file or"
                                + " FLEETCTL_API_TOKEN_FILE.\n"),
                refusal.err());
        String file = file("token", "s3cret\n");
        check(0, "IP\n10.0.0.1\n10.0.0.2\n", "", "list-machines", "--fields=ip", "--api-token-file=" + file);
        file("token", "two words\n");
        refused(
                "Unable to initialize client: " + file + " holds no token, which is one word\n",
                "list-machines",
                "--api-token-file",
                file);
        refused(
                "Unable to initialize client: " + dir + "/none: no such file or directory\n",
                "list-machines",
                "--api-token-file=" + dir + "/none");
    }

    @Test
    void anOptionWinsOverItsVariable() {
        Map<String, String> env = Map.of("FLEETCTL_ENDPOINT", "nonsense");
        CommandLine line = CommandLine.run(env, dir, "", "list-machines", "--endpoint", cluster.url(), "--fields=ip");
        assertEquals(new CommandLine(0, "IP\n10.0.0.1\n10.0.0.2\n", ""), line);
    }

    private void refused(String err, String... args) {
        check(1, "", err, args);
    }
}
