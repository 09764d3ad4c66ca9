package io.muster.cloudconfig;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.report.Severity;
import io.muster.cloudconfig.schema.ServiceOptions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Documents that coreos-cloudinit reads in an unusual way.
class DocumentTest {
    @Test
    void tabsBetweenAKeyAndItsValueAreSpacesAndThoseInAValueStay() {
        CloudConfig config = config("""
                hostname:\tweb1\t# the first
                write_files:
                  - path:\t/etc/tabs
                    content:\t|
                      \ta\tb
                      c\td
                  - {path: /etc/other,\tcontent: "e\tf"}
                """);

        assertEquals("web1", config.hostname());
        assertEquals(
                List.of("\ta\tb\nc\td\n", "e\tf"),
                config.files().stream().map(file -> file.content().toString()).toList());
    }

    @Test
    void whatIsMergedInCountsWhereItStandsAndListsGrow() {
        CloudConfig config = config("""
                users:
                  - &base {name: ann, groups: [sudo], shell: /bin/sh}
                  - <<: *base
                    name: ben
                    groups: [docker]
                  - name: eve
                    <<: [*base, {shell: /bin/zsh}]
                """);

        CloudConfig.User ben = config.users().get(1);
        assertEquals("ben", ben.name());
        assertEquals(List.of("sudo", "docker"), ben.groups());
        assertEquals("ann", config.users().get(2).name());
        assertEquals("/bin/sh", config.users().get(2).shell());
    }

    @Test
    void tagsOfOthersMeanText() {
        CloudConfig config = config("hostname: !node web1\ncoreos: {etcd2: {max-wals: !!int '5', name: !!str 7}}\n");

        assertEquals("web1", config.hostname());
        ServiceOptions member = config.member().orElseThrow();
        assertEquals(Optional.of("5"), member.get("max_wals"));
        assertEquals(Optional.of("7"), member.get("name"));
    }

    @Test
    void listsUnderOneKeyAreJoined() {
        CloudConfig config = config("""
                coreos:
                  units: [{name: a.service}]
                  units: [{name: b.service}]
                """);

        assertEquals(
                List.of("a.service", "b.service"),
                config.units().stream().map(CloudConfig.Unit::name).toList());
    }

    private static CloudConfig config(String text) {
        CloudConfigParser.Parsed parsed =
                CloudConfigParser.parse(new UserData.Document("#cloud-config\n" + text), Scope.ALL, Addresses.NONE);
        assertEquals(0, parsed.report().count(Severity.ERROR), parsed.report()::toString);
        return parsed.config();
    }
}
