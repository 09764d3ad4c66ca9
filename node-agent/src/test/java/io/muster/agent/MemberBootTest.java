package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberBootTest extends BootFixture {
    private static final String PASSWORDS = DROP_IN.replace(".conf", ".env");
    private static final String EC2 = "media/configdrive/ec2/latest/meta-data.json";

    @Test
    void falseAndZeroReachTheMember() throws Exception {
        bootFromDrive("coreos: {etcd2: {debug: false, enable-v2: no, auth-token-ttl: 0, version: true}}\n");
        assertEquals(
                "[Service]\nEnvironment=\"ETCD_ENABLE_V2=false\"\nEnvironment=\"ETCD_AUTH_TOKEN_TTL=0\"\n",
                read(DROP_IN));
    }

    @Test
    void passwordsStayPrivateAlsoWhenTheyAreRestored() throws Exception {
        BootReport report = bootFromDrive("coreos: {etcd2: {join: auto, join-user: 'root:hush\"\\ %H'}}\n");
        assertFalse(report.json().contains("hush"));
        Files.delete(disk.resolve(PASSWORDS));
        Files.delete(disk.resolve(DRIVE));

        boot();

        assertEquals("[Service]\nEnvironment=\"ETCD_JOIN=auto\"\nEnvironmentFile=/" + PASSWORDS + "\n", read(DROP_IN));
        assertEquals("ETCD_JOIN_USER=\"root:hush\\\"\\\\ %H\"\n", read(PASSWORDS));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(disk.resolve(PASSWORDS))));
    }

    @Test
    void passwordsOfFleetAndLocksmithArePrivate() throws Exception {
        bootFromDrive("coreos: {fleet: {etcd-password: hush}, locksmith: {etcd-password: hush}}\n");
        for (String unit : List.of("fleet", "locksmithd")) {
            String file = PASSWORDS.replace("etcd2", unit);
            assertEquals("[Service]\nEnvironmentFile=/" + file + "\n", read(DROP_IN.replace("etcd2", unit)));
            assertTrue(read(file).endsWith("_ETCD_PASSWORD=\"hush\"\n"));
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(disk.resolve(file))));
        }
    }

    @Test
    void planDoesNotShowPasswords() throws Exception {
        write(
                "user-data",
                "#cloud-config\ncoreos: {etcd2: {discovery-password: hush, discovery-proxy: 'http://a:hush@p:1'}}\n");
        String plan = Agent.run(
                        "plan", "--root=" + disk, disk.resolve("user-data").toString())
                .output();
        assertTrue(plan.contains("20-cloudinit.env, mode 0600"), plan);
        assertFalse(plan.contains("hush"), plan);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                MEMBER,
                "coreos: {etcd: {peer-addr: '$private_ipv4:7001'}}",
                "coreos: {units: [{name: etcd2.service, drop-ins: [{name: a.conf, content: 'Environment=ETCD_LISTEN_PEER_URLS=http://$private_ipv4:2380'}]}]}"
            })
    void memberUrlWithoutAnAddressFailsTheBoot(String document) throws Exception {
        interfaces = List.of();
        BootReport report = bootFromDrive(document);
        assertEquals(BootReport.FAILED, report.state());
        assertTrue(report.message().matches("\\$private_ipv4 has no value.*--private-ipv4.*"), report::message);

        interfaces = List.of("10.0.0.7");
        assertEquals(BootReport.APPLIED, boot().state());
    }

    @Test
    void otherEmptyPlaceholdersOnlyWarn() throws Exception {
        assertEquals(
                BootReport.APPLIED,
                bootFromDrive(MEMBER + "write_files: [{path: /etc/motd, content: 'http://[$public_ipv6]'}]\n")
                        .state());
    }

    @Test
    void upDoesNotRunAMemberWithoutAnAddress() throws Exception {
        write(
                "user-data",
                "#cloud-config\ncoreos: {etcd2: {initial-advertise-peer-urls: 'http://$private_ipv4:2380'}}\n");
        Path root = Files.createDirectory(disk.resolve("root"));
        assertEquals(
                1,
                Agent.run("up", "--root=" + root, "--user-data=" + disk.resolve("user-data"))
                        .exitCode());
        Agent status = Agent.run("status", "--root=" + root);
        assertEquals(1, status.exitCode());
        assertTrue(status.output().contains("$private_ipv4 has no value"), status::output);
    }

    @Test
    void configDriveGivesAddressesInItsEc2Metadata() throws Exception {
        write(EC2, "{\"local-ipv4\": \"10.1.1.1\", \"public-ipv4\": \"203.0.113.1\"}");
        bootFromDrive(MEMBER);
        assertAdvertises("10.1.1.1");
        bootFromDrive(MEMBER.replace("private", "public"));
        assertAdvertises("203.0.113.1");
    }

    @Test
    void ec2MetadataMovesNoMember() throws Exception {
        bootFromDrive(MEMBER);
        write(EC2, "{\"local-ipv4\": \"10.1.1.1\"}");
        boot();
        assertAdvertises("10.0.0.7");

        interfaces = List.of("10.0.0.8");
        boot();
        assertAdvertises("10.1.1.1");

        write("etc/environment", "COREOS_PRIVATE_IPV4=10.2.2.2\n");
        boot();
        assertAdvertises("10.2.2.2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "{\"local-ipv4\": \"\"}", "{\"local-ipv4\": \"a\\nb\"}", "{\"local-ipv4\": null}"})
    void unusableEc2MetadataLeavesTheAddressToTheInterfaces(String json) throws Exception {
        write(EC2, json);
        assertEquals(BootReport.APPLIED, bootFromDrive(MEMBER).state());
        assertAdvertises("10.0.0.7");
    }
}
