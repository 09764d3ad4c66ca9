package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What people type and save, beside what guides tell.
@Tag("integration")
class EverydayTest extends WithCluster {
    @Test
    void aFileFromAnotherSystemLosesNothing() throws IOException {
        String file =
                file("dos.service", "\uFEFF[Unit]\r\nDescription=Hello\r\n\r\n[Service]\r\nExecStart=/bin/true\r\n");
        check(0, "Unit dos.service inactive\n", "", "submit", file);
        check(0, "[Unit]\nDescription=Hello\n\n[Service]\nExecStart=/bin/true\n", "", "cat", "dos");
    }

    @Test
    void aFolderWithBlanksIsNoPartOfTheName() throws IOException {
        Path folder = Files.createDirectory(dir.resolve("my units"));
        Path file = Files.writeString(folder.resolve("a.service"), SLEEPER);
        check(0, "Unit a.service inactive\n", "", "submit", file.toString());
    }

    @Test
    void instancesNeedNoFilesOfTheirOwn() throws IOException {
        check(0, "Unit t@.service inactive\n", "", "submit", file("t@.service", SLEEPER));
        check(0, "Unit t@1.service inactive\nUnit t@2.service inactive\n", "", "submit", "t@1", "t@2.service");
    }

    @Test
    void unknownUnitsDoNotKeepOthersFromTheirEnd() throws IOException {
        check(0, "Unit a.service inactive\n", "", "submit", file("a.service", SLEEPER));
        check(0, "Destroyed a.service\n", "", "destroy", "none", "a", "nothing.timer");
    }

    @Test
    void manyUnitsAtOnceComeInTheOrderTheyWereGiven() throws IOException {
        List<String> args = new ArrayList<>(List.of("submit"));
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < 200; i++) {
            args.add(file("n" + i + ".service", SLEEPER));
            out.append("Unit n").append(i).append(".service inactive\n");
        }
        check(0, out.toString(), "", args.toArray(String[]::new));
    }

    @Test
    void whatIsDoneIsToldBeforeTheWait() throws IOException {
        var terminal = new ByteArrayOutputStream();
        Fleetctl.run(
                List.of("start", "--block-attempts=1", file("m.service", SLEEPER + "[X-Fleet]\nMachineMetadata=a=b\n")),
                cluster.env,
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(new BufferedOutputStream(terminal), false, StandardCharsets.UTF_8),
                new PrintStream(terminal, false, StandardCharsets.UTF_8),
                dir);
        assertEquals(
                "Unit m.service inactive",
                terminal.toString(StandardCharsets.UTF_8).lines().findFirst().orElse(""));
    }

    @Test
    void aClosedPipeIsNoSuccess() {
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        var err = new ByteArrayOutputStream();
        int code = Fleetctl.run(
                List.of("list-machines"),
                cluster.env,
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(closed, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8),
                dir);
        assertEquals("1 ", code + " " + err.toString(StandardCharsets.UTF_8));
    }
}
