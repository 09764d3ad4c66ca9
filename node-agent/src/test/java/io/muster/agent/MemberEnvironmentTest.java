package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.agent.machine.Root;
import io.muster.cloudconfig.plan.MachineState;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.ServiceOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberEnvironmentTest {
    private static final MachineState FACTS =
            new MachineState("web1", Set.of(), "0123", null, null, null, Set.of(), false);

    @TempDir
    private Path disk;

    private void write(String path, String text) throws IOException {
        Path file = disk.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private Map<String, String> variables(OptionSection section) throws IOException {
        return MemberEnvironment.of(
                new Plan.Member(new ServiceOptions(section, Map.of()), "0123"), Root.at(disk), FACTS);
    }

    @Test
    void dropInsCountByTheirNamesAndNotByTheirFolders() throws IOException {
        write("run/systemd/system/etcd2.service.d/20-cloudinit.conf", "[Service]\nEnvironment=ETCD_A=20 ETCD_B=20\n");
        write("etc/systemd/system/etcd2.service.d/10-first.conf", "[Service]\nEnvironment=ETCD_A=10 ETCD_C=10\n");
        write("usr/lib/systemd/system/etcd2.service.d/30-last.conf", "[Service]\nEnvironment=ETCD_B=30 ETCD_NAME=%H\n");
        write("run/systemd/system/etcd2.service.d/30-last.conf", "[Service]\nEnvironment=ETCD_B=31\n");
        write("run/systemd/system/etcd2.service.d/40-none", "[Service]\nEnvironment=ETCD_B=40\n");
        write("etc/default/etcd2", "ETCD_D=file\n");

        assertEquals(
                Map.of(
                        "ETCD_A", "20",
                        "ETCD_B", "31",
                        "ETCD_C", "10",
                        "ETCD_D", "file",
                        "ETCD_NAME", "0123",
                        "ETCD_DATA_DIR", disk.resolve("var/lib/etcd2").toString()),
                variables(OptionSection.ETCD2));
    }

    @Test
    void aUnitOfTheDisksOwnTakesThePlaceOfThePackages() throws IOException {
        write("etc/default/etcd", "ETCD_D=file\n");
        write("etc/systemd/system/etcd.service", "[Service]\nExecStart=/usr/bin/etcd -name=%H --data-dir=/srv/a\n");

        assertEquals(
                Map.of(
                        "ETCD_NAME",
                        "web1",
                        "ETCD_COMPAT",
                        "0.4",
                        "ETCD_DATA_DIR",
                        disk.resolve("srv/a").toString()),
                variables(OptionSection.ETCD));
    }
}
