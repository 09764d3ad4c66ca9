package io.muster.agent.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cloudconfig.CloudConfig.User;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class LiveAccountsTest {
    private final FakeCommandRunner host = new FakeCommandRunner();

    /// Debian has no group docker until docker is installed, and useradd makes no user for a group that is not
    /// there.
    @Test
    void aGroupOfACoreosIsMadeWhereItIsMissing() throws IOException, StepFailed {
        host.failing("getent group docker", "").failing("getent group ours", "");
        User ann = new User(
                "ann",
                null,
                List.of(),
                List.of(),
                false,
                null,
                null,
                false,
                null,
                List.of("sudo", "docker", "ours"),
                false,
                false,
                false,
                null,
                "users[0]");

        new LiveAccounts(host).add(ann);

        assertEquals(
                List.of("groupadd --system -- docker", "useradd --create-home --groups sudo,docker,ours -- ann"),
                host.drain());
    }
}
