package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.agent.datasource.DeviceAddress;
import io.muster.agent.machine.FakeCommandRunner;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Boots a system in a temporary folder. Its commands are only recorded.
abstract class BootFixture {
    static final String DRIVE = "media/configdrive/openstack/latest/user_data";
    static final String DROP_IN = "run/systemd/system/etcd2.service.d/20-cloudinit.conf";
    static final String MEMBER = "coreos: {etcd2: {advertise-client-urls: 'http://$private_ipv4:2379'}}\n";

    @TempDir
    Path disk;

    final FakeCommandRunner host = new FakeCommandRunner();
    /// Each is `DEVICE=IP`, `DEVICE=` for an interface without an address, or an address on an interface of its own.
    List<String> interfaces = List.of("10.0.0.7");
    /// The interfaces that a boot finds if it waits for DHCP.
    @Nullable
    List<String> afterWaiting;

    TargetSystem target() {
        return new TargetSystem(disk, host, "/work");
    }

    /// Boots with an empty /run/systemd/system, and returns the status afterwards.
    BootReport boot(String... options) throws IOException, InterruptedException {
        Files.createDirectories(disk.resolve("run/systemd/system"));
        Files.deleteIfExists(disk.resolve(DROP_IN));
        PrintWriter log = new PrintWriter(new StringWriter());
        try {
            new LiveRun(target(), InstantSource.system(), log)
                    .boot(
                            new MachineOptions(),
                            CommandLine.populateCommand(new SourceOptions(), options),
                            new AddressDetection(target(), this::awaitInterfaces),
                            log);
        } catch (CommandFailed e) {
            assertEquals(BootReport.FAILED, status().state(), e::getMessage);
        }
        return status();
    }

    private NetworkAddresses awaitInterfaces(Predicate<NetworkAddresses> ready, Duration timeout) {
        if (afterWaiting != null && !timeout.isZero() && !ready.test(parseInterfaces())) {
            interfaces = afterWaiting;
        }
        return parseInterfaces();
    }

    private NetworkAddresses parseInterfaces() {
        List<DeviceAddress> all = interfaces.stream()
                .map(text -> (text.contains("=") ? text : "if-" + text + "=" + text).split("=", -1))
                .map(pair -> new DeviceAddress(pair[0], pair[1]))
                .toList();
        return new NetworkAddresses(
                all.stream()
                        .filter(one -> !one.ip().isEmpty() && !one.device().equals("docker0"))
                        .toList(),
                all.stream().filter(one -> one.device().equals("docker0")).toList(),
                all.stream()
                        .filter(one -> one.ip().isEmpty())
                        .map(DeviceAddress::device)
                        .collect(Collectors.toSet()));
    }

    BootReport bootFromDrive(String document) throws IOException, InterruptedException {
        write(DRIVE, "#cloud-config\n" + document);
        return boot();
    }

    BootReport status() throws IOException {
        return new BootStatus(target(), true).current().orElseThrow();
    }

    void write(String path, String text) throws IOException {
        Files.createDirectories(disk.resolve(path).getParent());
        Files.writeString(disk.resolve(path), text);
    }

    String read(String path) throws IOException {
        return Files.readString(disk.resolve(path));
    }

    boolean exists(String path) {
        return Files.exists(disk.resolve(path));
    }

    void assertAdvertises(String address) throws IOException {
        assertTrue(read(DROP_IN).contains("ETCD_ADVERTISE_CLIENT_URLS=http://" + address + ":2379"), read(DROP_IN));
    }
}
