package io.muster.cloudconfig.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.EtcdFlags;
import io.muster.common.etcd.Flag;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ServiceOptionsTest {
    /// For fleet, our own follow.
    @Test
    void everySectionHasTheOriginalsNumberOfOptions() {
        assertEquals(
                List.of(17 + 7, 9, 11),
                List.of(
                        OptionSection.FLEET.options().size(),
                        OptionSection.LOCKSMITH.options().size(),
                        OptionSection.FLANNEL.options().size()));
    }

    @Test
    void aDropInHasTheOrderOfTheTableAndEscapesWhatWouldBreakIt() {
        ServiceOptions options = new ServiceOptions(
                OptionSection.ETCD2, Map.of("name", "a \"b\"", "cors", "c\\d", "debug", "", "data_dir", "/x\ny"));

        assertEquals("""
                [Service]
                Environment="ETCD_CORS=c\\\\d"
                Environment="ETCD_DATA_DIR=/x\\ny"
                Environment="ETCD_NAME=a \\"b\\""
                """, options.dropIn(true));
    }

    @Test
    void everyFlagOfTheMemberIsAnOptionUnlessItOnlyPrints() {
        Set<String> variables = OptionSection.ETCD2.options().stream()
                .map(OptionSection.ETCD2::variable)
                .collect(Collectors.toSet());
        assertEquals(
                List.of("check-config", "version", "test.coverprofile", "test.outputdir"),
                EtcdFlags.ALL.stream()
                        .filter(flag -> !variables.contains(flag.variable()))
                        .map(Flag::name)
                        .toList());
        assertTrue(OptionSection.ETCD.options().containsAll(OptionSection.ETCD2.options()));
    }

    @Test
    void someVariablesHaveNamesOfTheirOwn() {
        assertEquals("ETCD_SNAPSHOTCOUNT", OptionSection.ETCD.variable("snapshot_count"));
        assertEquals("ETCD_SNAPSHOT_COUNT", OptionSection.ETCD2.variable("snapshot_count"));
        assertEquals("REBOOT_WINDOW_START", OptionSection.LOCKSMITH.variable("window_start"));
        assertEquals("FLANNELD_IFACE", OptionSection.FLANNEL.variable("interface"));
    }

    @Test
    void anOptionThatTheSectionDoesNotKnowIsAFaultOfTheProgram() {
        assertThrows(
                IllegalArgumentException.class, () -> new ServiceOptions(OptionSection.FLANNEL, Map.of("name", "a")));
    }
}
