package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CloudInitBootTest extends BootFixture {
    private static final String FILE = "#cloud-config\nwrite_files: [{path: /etc/app, content: new}]\n";
    private static final String EMBEDDED =
            "write_files:\n  - path: /run/muster/coreos.yaml\n    permissions: '0600'\n    content: |\n      " + MEMBER;
    private static final String INSTANCE_DATA = "run/cloud-init/instance-data.json";
    /// As 94c3118f wrote it.
    private static final String RELEASED_REPORT = """
            {"state": "applied", "source": "config drive %s/media/configdrive", "started": "2026-01-02T03:04:05Z",
             "finished": "2026-01-02T03:04:06Z", "findings": [], "message": "",
             "steps": [{"result": "done", "step": "set hostname a", "reason": "hostname", "detail": ""}]}
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                FILE,
                FILE + "manage_etc_hosts: true\n",
                "#!/bin/sh\nreboot\n",
                "#include\nhttp://127.0.0.1/x\n",
                "## template: jinja\n" + FILE,
                "#cloud-config\n[",
                "",
                "Content-Type: text/x-shellscript\n\n#!/bin/sh\n"
            })
    void userDataWithoutCoreosChangesNothing(String userData) throws Exception {
        provision("i-1", userData);
        write(INSTANCE_DATA, "{\"ds\": {\"meta_data\": {\"local-ipv4\": \"10.1.1.1\"}}}");

        BootReport report = boot();

        assertEquals(BootReport.APPLIED, report.state());
        assertEquals(List.of(), report.steps());
        assertEquals(List.of(), host.drain());
    }

    @Test
    void onlyCoreosIsApplied() throws Exception {
        provision("i-1", FILE + "manage_etc_hosts: true\nusers: [default]\nssh_authorized_keys: [k]\n" + MEMBER);

        for (String[] options :
                List.of(new String[0], new String[] {"--from-configdrive=" + disk.resolve("media/configdrive")})) {
            assertEquals(BootReport.APPLIED, boot(options).state());
            assertAdvertises("10.0.0.7");
            assertFalse(exists("etc/app") || exists("home"));
            assertEquals(List.of("systemctl daemon-reload"), host.drain());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'meta_data': {'local-ipv4': 'IP'}}",
                "{'meta_data': {'local_ipv4': 'IP'}}",
                "{'meta-data': {'local-ipv4': 'IP'}}",
                "{'meta_data': {'local-ipv4': ''}, 'ec2_metadata': {'local-ipv4': 'IP'}}",
                "{'meta_data': {'private-networks': [{'ip': 'IP'}]}}",
                "{'meta_data':{'imds':{'network':{'interface':[{'ipv4':{'ipAddress':[{'privateIpAddress':'IP'}]}}]}}}}"
            })
    void addressComesFromInstanceData(String platform) throws Exception {
        provision("i-1", "#cloud-config\n" + MEMBER);
        write(INSTANCE_DATA, ("{'ds': " + platform + "}").replace('\'', '"').replace("IP", "10.1.1.1"));

        boot();

        assertAdvertises("10.1.1.1");
    }

    @Test
    void templateIsReadAsCloudInitRenderedIt() throws Exception {
        provision("i-1", "## template: jinja\n#cloud-config\ncoreos: {etcd2: {name: {{ v1.instance_id }} }}\n");
        write("var/lib/cloud/instances/i-1/cloud-config.txt", """
                #cloud-config
                ---
                coreos:
                    etcd2:
                        name: i-1
                        proxy: true
                    locksmith:
                        window-start: 845
                    update:
                        reboot-strategy: false
                ...
                """);

        assertEquals(BootReport.APPLIED, boot().state());
        assertTrue(read(DROP_IN).contains("ETCD_NAME=i-1"));
        assertTrue(read(DROP_IN).contains("ETCD_PROXY=on"));
        assertTrue(read(DROP_IN.replace("etcd2", "locksmithd")).contains("START=14:05"));
        assertEquals("REBOOT_STRATEGY=off\n", read("etc/coreos/update.conf"));
    }

    @Test
    void bootWithoutDatasourceKeepsTheLastInstance() throws Exception {
        provision("i-1", FILE + MEMBER);
        link("iid-datasource-none");

        boot();

        assertAdvertises("10.0.0.7");
        assertFalse(exists("etc/app"));
    }

    @Test
    void cloudInitThatNeverFoundADatasourceOwnsNothing() throws Exception {
        write(DRIVE, FILE);
        write("run/cloud-init/enabled", "");
        link("iid-datasource-none");

        boot();

        assertEquals("new", read("etc/app"));
    }

    @Test
    void disabledCloudInitOwnsOnlyTheDriveOfItsInstance() throws Exception {
        provision("image-build", "#cloud-config\n");
        write(DRIVE, FILE + MEMBER);
        write("media/configdrive/openstack/latest/meta_data.json", "{\"uuid\": \"image-build\"}");
        boot();
        assertFalse(exists("etc/app"));

        write("media/configdrive/openstack/latest/meta_data.json", "{\"uuid\": \"i-2\"}");
        boot();
        assertEquals("new", read("etc/app"));
    }

    @Test
    void localFileIsAppliedWhole() throws Exception {
        provision("i-1", "#cloud-config\n");
        write("var/lib/coreos-install/user_data", FILE);

        boot();

        assertEquals("new", read("etc/app"));
    }

    @Test
    void upgradedMachineKeepsApplyingEverythingAndItsCloneDoesNot() throws Exception {
        provision("i-1", FILE + MEMBER);
        write("work/boot-report.json", RELEASED_REPORT.formatted(disk));
        for (int boot = 0; boot < 2; boot++) {
            boot();
            assertEquals("new", read("etc/app"));
            write("etc/app", "edited");
        }

        boot("--scope=coreos");
        provision("i-2", FILE + MEMBER);
        boot();

        assertEquals("edited", read("etc/app"));
    }

    @Test
    void upgradeStopsApplyingADocumentThatIsOnlyForCloudInit() throws Exception {
        provision("i-1", FILE + "runcmd: [ls]\n");
        write("work/boot-report.json", RELEASED_REPORT.formatted(disk));

        assertEquals(List.of(), boot().steps());
    }

    @Test
    void shippedExampleIsValid() throws IOException {
        write(
                "example",
                Files.readString(Path.of("../examples/cloud-init.yaml"))
                        .replace(
                                "<secret>",
                                ClusterSecret.generate(new SecureRandom()).reveal())
                        .replace("<token>", "0a".repeat(16)));

        assertEquals(
                new Agent(0, "", ""),
                Agent.run(
                        "validate",
                        "--strict",
                        "--scope=coreos",
                        disk.resolve("example").toString()));
    }

    @Test
    void sectionsThatCloudInitDropsAreKeptOrReported() throws Exception {
        String part = "--a\nContent-Type: text/cloud-config\n\n";
        String fleet = "#cloud-config\ncoreos: {fleet: {metadata: a=b}}\n";
        provision(
                "i-1",
                "Content-Type: multipart/mixed; boundary=a\n\n" + part + MEMBER + part + fleet
                        + "--a\nContent-Type: text/x-include-url\n\nhttp://127.0.0.1/x\n--a--\n");
        write("var/lib/cloud/instances/i-1/cloud-config.txt", fleet);
        assertEquals(BootReport.APPLIED, boot().state());
        assertAdvertises("10.0.0.7");

        write("var/lib/cloud/instances/i-1/cloud-config.txt", "#cloud-config\ncoreos: {update: {group: beta}}\n");
        assertTrue(boot().message().contains("cloud-init dropped etcd2.advertise_client_urls"));
    }

    @Test
    void syntaxThatOnlyCloudInitAcceptsIsReadAsRendered() throws Exception {
        provision("i-1", "#cloud-config\nfinal_message: \"\\/\"\n" + MEMBER);
        write("var/lib/cloud/instances/i-1/cloud-config.txt", "#cloud-config\n" + MEMBER);

        boot();

        assertAdvertises("10.0.0.7");
    }

    @Test
    void partThatCloudInitSkippedIsAFailure() throws Exception {
        String part = "--a\nContent-Type: text/cloud-config\n\n";
        provision(
                "i-1",
                "Content-Type: multipart/mixed; boundary=a\n\n" + part + "coreos: [\n" + part + MEMBER + "--a--\n");
        write("var/lib/cloud/instances/i-1/cloud-config.txt", "#cloud-config\n" + MEMBER);
        assertEquals(BootReport.FAILED, boot().state());

        provision("i-2", "## template: jinja\n#cloud-config\ncoreos: [\n");
        write("var/lib/cloud/instances/i-2/cloud-config.txt", "#cloud-config\n--- {}\n");
        write(
                "var/lib/cloud/instances/i-2/user-data.txt.i",
                "Content-Type: text/jinja2\nContent-Disposition: attachment; filename=\"part-001\"\n\ncoreos: [\n");
        assertTrue(boot().message().contains("did not render"));

        write(
                "var/lib/cloud/instances/i-2/cloud-config.txt",
                "#cloud-config\n# part-001\ncoreos: {etcd2: {name: CI_MISSING_JINJA_VAR/x}}\n");
        assertTrue(boot().message().contains("undefined Jinja variable"));

        write(
                "var/lib/cloud/instances/i-2/user-data.txt.i",
                "\n--======\nContent-Type: text/jinja2\n\ncoreos: {}".repeat(2));
        assertTrue(boot().message().contains("only the last of 2"));
    }

    @Test
    void embeddedSectionIsAppliedAtEveryBootWithoutItsFile() throws Exception {
        provision("i-1", "#cloud-config\n" + EMBEDDED + "  - {path: /etc/app, content: new}\n");

        for (int boot = 0; boot < 2; boot++) {
            assertEquals(BootReport.APPLIED, boot().state());
            assertAdvertises("10.0.0.7");
            assertFalse(exists("etc/app") || exists("run/muster/coreos.yaml"));
        }
    }

    @Test
    void embeddedSectionIsAppliedWithoutCloudInit() throws Exception {
        BootReport report = bootFromDrive(EMBEDDED + "  - {path: /etc/app, content: new}\n");

        assertEquals(BootReport.APPLIED, report.state());
        assertAdvertises("10.0.0.7");
        assertEquals("new", read("etc/app"));
        assertFalse(exists("run/muster/coreos.yaml"));
    }

    @Test
    void encodedSectionIsFoundAndGetsItsAddress() throws Exception {
        String content = Base64.getEncoder().encodeToString(MEMBER.getBytes(StandardCharsets.UTF_8));
        provision("i-1", "#cloud-config\n" + EMBEDDED.replace("|\n      " + MEMBER, content + "\n    encoding: b64\n"));

        boot();

        assertAdvertises("10.0.0.7");
    }

    @Test
    void embeddedSectionOfATemplateIsReadAsRenderedOrReported() throws Exception {
        String template = "## template: jinja\n#cloud-config\n" + EMBEDDED;
        String rendered = "var/lib/cloud/instances/i-1/cloud-config.txt";
        provision("i-1", template);
        write("var/lib/cloud/instances/i-1/user-data.txt.i", "Content-Type: text/jinja2\n\n" + template);
        write(rendered, """
                #cloud-config
                ---
                write_files:
                -   content: "coreos:\\n  etcd2:\\n    name: i-1\\n    advertise-client-urls:\\
                        \\ http://$private_ipv4:2379\\n"
                    path: /run/muster/coreos.yaml
                    permissions: '0600'
                ...
                """);
        assertEquals(BootReport.APPLIED, boot().state());
        assertAdvertises("10.0.0.7");

        write(rendered, read(rendered).replace("i-1", "CI_MISSING_JINJA_VAR/x"));
        assertTrue(boot().message().contains("undefined Jinja variable"));

        write(rendered, FILE);
        assertTrue(boot().message().contains("put all write_files in one part"));
    }

    @Test
    void embeddedSectionSurvivesALaterPartWithFiles() throws Exception {
        String part = "--a\nContent-Type: text/cloud-config\n\n";
        String message = "Content-Type: multipart/mixed; boundary=a\n\n" + part + EMBEDDED + part
                + "## template: jinja\n" + FILE + "--a--\n";
        provision("i-1", message);
        write("var/lib/cloud/instances/i-1/user-data.txt.i", message.replace("--a", "--======"));
        write("var/lib/cloud/instances/i-1/cloud-config.txt", FILE);

        assertEquals(BootReport.APPLIED, boot().state());
        assertAdvertises("10.0.0.7");
    }

    @Test
    void bothFormsApplyNothing() throws Exception {
        provision("i-1", "#cloud-config\n" + EMBEDDED + "coreos: {fleet: {metadata: a=b}}\n");

        assertEquals(BootReport.FAILED, boot().state());
        assertEquals(List.of(), status().steps());
    }

    @Test
    void fileFromOutsideTheUserDataIsAFailure() throws Exception {
        provision("i-1", "#cloud-config\n");
        write("run/muster/coreos.yaml", MEMBER);

        assertTrue(boot().message().contains("is not from write_files of the user-data"));
    }

    private void provision(String instance, String userData) throws IOException {
        write(DRIVE, userData);
        write("media/configdrive/openstack/latest/meta_data.json", "{\"hostname\": \"db1.novalocal\"}");
        write("var/lib/cloud/instances/" + instance + "/user-data.txt", userData);
        link(instance);
    }

    private void link(String instance) throws IOException {
        Files.createDirectories(disk.resolve("var/lib/cloud/instances/" + instance));
        Files.deleteIfExists(disk.resolve("var/lib/cloud/instance"));
        Files.createSymbolicLink(disk.resolve("var/lib/cloud/instance"), Path.of("/var/lib/cloud/instances", instance));
    }
}
