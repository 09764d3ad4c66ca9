package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Commands on machines, with programs in `PATH` that write down how they were called.
@Tag("integration")
class RemoteTest extends WithCluster {
    private String ssh = "";

    @BeforeEach
    void addPrograms() throws IOException {
        cluster.env.put("PATH", dir.toString());
        cluster.env.put("HOME", dir.toString());
        ssh = "-l core -o ConnectTimeout=10 -o UserKnownHostsFile=\"" + dir
                + "/.fleetctl/known_hosts\" -o StrictHostKeyChecking=ask";
        UnitFile file = UnitFile.parse("[Service]\nExecStart=/bin/sleep 3600\n");
        cluster.registry.put("a.service", file, TargetState.LAUNCHED);
        cluster.registry.put("idle.service", file, TargetState.INACTIVE);
        program("ssh", "echo \"$*\" >> " + dir + "/calls; exit 3");
        // the unit takes its place at the first look
        assertEquals(0, run("list-unit-files").exitCode());
    }

    @Test
    void statusAndJournalAskTheMachineOfTheUnit() throws IOException {
        check(3, "", "", "status", "a");
        check(3, "", "", "journal", "-f", "--lines=5", "a");
        assertEquals(
                ssh + " -p 22 -- 10.0.0.1 systemctl status -l a.service\n" + ssh
                        + " -p 22 -- 10.0.0.1 journalctl --unit a.service --no-pager -n 5 --output short -f\n",
                calls());
    }

    @Test
    void aNameIsNeverAnOption() throws IOException {
        cluster.registry.put("-Hb$x.service", UnitFile.parse(""), TargetState.LAUNCHED);
        assertEquals(0, run("list-unit-files").exitCode());
        check(3, "", "", "status", "--", "-Hb$x");
        check(3, "", "", "journal", "--", "-Hb$x");
        assertEquals(
                ssh + " -p 22 -- 10.0.0.2 systemctl status -l -- '-Hb$x.service'\n" + ssh
                        + " -p 22 -- 10.0.0.2 journalctl --unit '-Hb$x.service' --no-pager -n 10 --output short\n",
                calls());
    }

    /// A blank answer is a refusal.
    private void prints(Question question, String... answers) {
        cluster.printouts.put(
                question,
                Stream.of(answers)
                        .map(text ->
                                text.isEmpty() ? new Answer(504, "machine 0a does not answer") : new Answer(200, text))
                        .collect(Collectors.toCollection(ArrayDeque::new)));
    }

    private static Question journal(int lines, String output, @Nullable String after) {
        return new Question.Journal("a.service", lines, output, Optional.ofNullable(after));
    }

    @Test
    void aDaemonThatCanTellSavesSsh() throws IOException {
        prints(new Question.Status("a.service"), "{\"exitStatus\":3,\"output\":\"a is dead\\n\"}", "");
        check(3, "a is dead\n", "", "status", "a");
        check(3, "", "machine 0a does not answer: trying ssh\n", "status", "a");
        String journal = "{\"cursor\":\"s=1\",\"cut\":true,\"exitStatus\":0,\"output\":\"one\\n\"}";
        prints(journal(5, "cat", null), journal, journal);
        String cut = "The beginning is left out, as there is too much. With --ssh-port=22, ssh fetches all.\n";
        check(0, "one\n", cut, "journal", "--lines=5", "--output=cat", "a");
        check(3, "", "", "--ssh-username=me", "journal", "--lines=5", "--output=cat", "a");
        assertEquals(
                ssh + " -p 22 -- 10.0.0.1 systemctl status -l a.service\n" + ssh.replace("core", "me")
                        + " -p 22 -- 10.0.0.1 journalctl --unit a.service --no-pager -n 5 --output cat\n",
                calls());
    }

    @Test
    void whoFollowsMissesNothingAndHearsOfTheEnd() {
        String entry = "{\"cursor\":\"s=%s\",\"exitStatus\":0,\"output\":\"%s\\n\"}";
        prints(journal(10, "short", null), entry.formatted(1, "one"));
        prints(journal(1000, "short", "s=1"), "", entry.formatted(2, "two"));
        prints(journal(1000, "short", "s=2"), "{\"exitStatus\":0,\"output\":\"\"}", entry.formatted(3, "three"));
        String end = "No news of a.service for 3 s: the unit does not exist\n";
        check(1, "one\ntwo\nthree\n", end, "--request-timeout=0.3", "journal", "-f", "a");
    }

    @Test
    void theMachineItselfNeedsNoSsh() throws IOException {
        Files.writeString(dir.resolve("machine-id"), TestCluster.FIRST + "\n");
        program("systemctl", "echo \"here: $*\" >> " + dir + "/calls; exit 0");
        check(0, "", "", "status", "a");
        assertEquals("here: status -l a.service\n", calls());
    }

    @Test
    void aCommandKeepsItsOwnOptions() throws IOException {
        check(3, "", "", "ssh", "-A", "0b", "ls", "-l", "/");
        check(3, "", "", "ssh", "--unit=a", "uptime", "-p");
        assertEquals(ssh + " -p 22 -A -- 10.0.0.2 ls -l /\n" + ssh + " -p 22 -- 10.0.0.1 uptime -p\n", calls());
    }

    @Test
    void whatCannotBeFoundIsTold() {
        check(1, "", "Unit none.service does not exist.\n", "status", "none");
        check(1, "", "Unit idle.service does not appear to be loaded.\n", "status", "idle");
        check(1, "", "Unit idle.service does not appear to be running.\n", "journal", "idle");
        check(1, "", "Unable to proceed: could not find matching unit or machine\n", "ssh", "idle");
        check(1, "", "Unable to proceed: found more than one machine\n", "ssh", "--machine=0");
    }

    @Test
    void aTunnelLeadsToTheSocketOfAnotherMachine() throws IOException {
        String answer = "HTTP/1.1 200 OK\\r\\nContent-Length: 2\\r\\n\\r\\n{}";
        program("ssh", "echo \"$*\" >> " + dir + "/calls; read line; printf '" + answer + "'");
        CommandLine line = run("--tunnel=gate:2222", "--endpoint=unix:///run/f.sock", "list-machines");
        assertEquals(new CommandLine(0, "MACHINE\tIP\tMETADATA\n", ""), line);
        assertEquals(line, run("--tunnel=gate", "--endpoint=http://[::1]:49153", "list-machines"));
        assertEquals(line, run("--tunnel=gate", "--endpoint=http://::1:49153", "list-machines"));
        String forward = ssh + " -W [::1]:49153 -p 22 -- gate\n";
        assertEquals(ssh + " -p 2222 -- gate fleetctl fd-forward /run/f.sock\n" + forward + forward, calls());
    }

    @Test
    void aUnixSocketServesTheApiAndCanBeForwarded() {
        String socket = cluster.socket().toString();
        check(0, "IP\n10.0.0.1\n10.0.0.2\n", "", "--endpoint=unix://" + socket, "list-machines", "--fields=ip");
        String request = "GET /fleet/v1/machines HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        CommandLine raw = CommandLine.run(cluster.env, dir, request, "fd-forward", socket);
        assertEquals(0, raw.exitCode());
        assertTrue(raw.out().startsWith("HTTP/1.1 200 OK\r\n"), raw.out());
    }

    private void program(String name, String script) throws IOException {
        Path file = Files.writeString(dir.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private String calls() throws IOException {
        return Files.readString(dir.resolve("calls"));
    }

    @Test
    void sshExplainsTargetsItCannotUse() {
        check(1, "", "Unable to proceed: could not find matching unit or machine\n", "ssh", "0");
        check(1, "", "Unable to proceed: machine does not exist\n", "ssh", "--machine=ff");
        check(1, "", "Unable to proceed: unit does not exist\n", "ssh", "--unit=none");
        check(
                1,
                "",
                "Both machine and unit flags provided, please specify only one.\n",
                "ssh",
                "--unit=a",
                "--machine=0a");
    }
}
