package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.http.server.ServerUrl;
import io.muster.member.cluster.InitialCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `validate` checks the addresses of a member by its own rules. They must agree with those of the server.
class AddressAgreementTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://10.0.0.1:2379",
                "https://host.example:2379,http://[::1]:2379",
                "http://:2379",
                " http://10.0.0.1:2379 , http://10.0.0.2:0",
                "http://10.0.0.1",
                "10.0.0.1:2379",
                "http://10.0.0.1:2379/",
                "http://10.0.0.1:2379,",
                "http://10.0.0.1:2379 http://10.0.0.2:2379",
                "http://2001:db8::1:2379",
                "http://[2001:db8::1]",
                "http://10.0.0.1:99999",
                "http://10.0.0.1:x",
                "http://joe@10.0.0.1:2379",
                "ftp://10.0.0.1:2379"
            })
    void urls(String urls) throws IOException {
        assertEquals(isTaken(ServerUrl::parseAll, urls), isSilent("listen-client-urls", urls), urls);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=http://10.0.0.1:2380",
                "a=http://10.0.0.1:2380, b=https://b.example:2380,",
                "http://10.0.0.1:2380",
                "a=10.0.0.1:2380",
                "a=http://10.0.0.1",
                "a=http://10.0.0.1:2380/",
                "a=http://10.0.0.1:2380 b=http://10.0.0.2:2380",
                "=http://10.0.0.1:2380"
            })
    void members(String members) throws IOException {
        assertEquals(isTaken(text -> InitialCluster.parse(text, "t"), members), isSilent("initial-cluster", members));
    }

    private static boolean isTaken(Consumer<String> member, String value) {
        try {
            member.accept(value);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private boolean isSilent(String option, String value) throws IOException {
        Path file = Files.writeString(
                directory.resolve("user-data"),
                "#cloud-config\ncoreos: {etcd2: {%s: '%s'}}\n".formatted(option, value));
        return !Agent.run("validate", file.toString()).output().contains("[member-address]");
    }
}
