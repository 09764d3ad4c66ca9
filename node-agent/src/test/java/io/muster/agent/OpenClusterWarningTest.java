package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenClusterWarningTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true | http://0.0.0.0:2379 | debug: true",
                "true | http://$private_ipv4:2379 | debug: true",
                "true | https://0.0.0.0:2379 | auto-tls: true",
                "true | http://127.0.0.1:2379 | listen-peer-urls: \"http://0.0.0.0:2380\"",
                "true | http://0.0.0.0:2379 | cluster-secret-file: /s, cluster-secret-transition: true",
                "false | http://127.0.0.1:2379 | debug: true",
                "false | https://0.0.0.0:2379 | cluster-secret-file: /s",
                "false | https://0.0.0.0:2379 | cert-file: /c, key-file: /k, trusted-ca-file: /a, client-cert-auth: true"
            })
    void changesNoExitCode(boolean open, String url, String options, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("user-data"), """
                #cloud-config
                coreos:
                  etcd2: {listen-client-urls: '%s', advertise-client-urls: '%s', %s}
                  units: [{name: etcd2.service, command: start}]
                """.formatted(url, url.replace("0.0.0.0", "$private_ipv4"), options));
        for (Agent run : List.of(
                Agent.run("validate", "--strict", file.toString()),
                Agent.cloudinit("-validate", "-from-file=" + file))) {
            assertEquals(0, run.exitCode(), run::toString);
            assertEquals(open, run.toString().contains("through fleet run units as root"), run::toString);
        }
    }
}
