package io.muster.agent;

import io.muster.agent.datasource.AzureMetadata;
import io.muster.agent.datasource.CloudInit;
import io.muster.agent.datasource.CloudSigma;
import io.muster.agent.datasource.ConfigDrive;
import io.muster.agent.datasource.Datasource;
import io.muster.agent.datasource.DatasourceSelector;
import io.muster.agent.datasource.DigitalOcean;
import io.muster.agent.datasource.Ec2;
import io.muster.agent.datasource.FileSource;
import io.muster.agent.datasource.Gce;
import io.muster.agent.datasource.Guestinfo;
import io.muster.agent.datasource.HttpFetch;
import io.muster.agent.datasource.Packet;
import io.muster.agent.datasource.ProcCmdline;
import io.muster.agent.datasource.RetryPolicy;
import io.muster.agent.datasource.SerialPort;
import io.muster.agent.datasource.UrlSource;
import io.muster.agent.datasource.Waagent;
import io.muster.agent.netconf.NetconfFormat;
import io.muster.cloudconfig.Scope;
import io.muster.http.client.ProxyRules;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options that choose a datasource and the format of its network configuration. Their names are those of
/// coreos-cloudinit.
final class SourceOptions {
    private final HttpFetch http = new HttpFetch(RetryPolicy.ORIGINAL, ProxyRules.of(System.getenv()));
    private final HttpFetch platform = new HttpFetch(RetryPolicy.ORIGINAL);
    private final List<Datasource> sources = new ArrayList<>();

    @Option(
            names = "--convert-netconf",
            paramLabel = "FORMAT",
            description = "convert the platform's network configuration to systemd-networkd units:"
                    + " debian, packet, digitalocean or vmware")
    private @Nullable String netconf;

    @Option(names = "--ignore-failure", description = "exit with 0 even when the user-data has errors")
    private boolean ignoresFailure;

    @Option(
            names = "--lenient",
            description = "apply users, SSH keys and network units despite validation errors, as boot does")
    private boolean lenient;

    @Option(
            names = "--scope",
            paramLabel = "all|coreos",
            description = "apply all user-data, or only its coreos section (the default for cloud-init's user-data)")
    private @Nullable Scope scope;

    private boolean unattended;

    @Option(names = "--from-cloud-init", description = "read the user-data and addresses cached by cloud-init")
    void cloudInit(boolean wanted) {
        if (wanted) {
            sources.add(new CloudInit(Path.of("/")));
        }
    }

    @Option(names = "--from-file", paramLabel = "FILE", description = "read user-data from a file")
    void file(Path file) {
        sources.add(new FileSource(file));
    }

    @Option(names = "--from-url", paramLabel = "URL", description = "download user-data from a URL")
    void url(String url) {
        sources.add(new UrlSource(url, http));
    }

    @Option(
            names = "--from-configdrive",
            paramLabel = "DIR",
            description = "read the OpenStack config drive mounted at DIR")
    void configDrive(Path folder) {
        sources.add(new ConfigDrive(folder));
    }

    @Option(names = "--from-ec2-metadata", paramLabel = "URL", description = "use the EC2 metadata service")
    void ec2(String url) {
        sources.add(new Ec2(url, platform));
    }

    @Option(names = "--from-gce-metadata", paramLabel = "URL", description = "use the GCE metadata service")
    void gce(String url) {
        sources.add(new Gce(url, platform));
    }

    @Option(names = "--from-digitalocean-metadata", paramLabel = "URL", description = "use DigitalOcean metadata")
    void digitalOcean(String url) {
        sources.add(new DigitalOcean(url, platform));
    }

    @Option(names = "--from-packet-metadata", paramLabel = "URL", description = "use the Packet metadata service")
    void packet(String url) {
        sources.add(new Packet(url, platform));
    }

    @Option(names = "--from-cloudsigma-metadata", description = "read the CloudSigma server context (serial port)")
    void cloudSigma(boolean wanted) {
        if (wanted) {
            sources.add(new CloudSigma(SerialPort.CLOUD_SIGMA, Path.of("/")));
        }
    }

    @Option(names = "--from-azure-metadata", paramLabel = "URL", description = "use Azure instance metadata")
    void azure(String url) {
        sources.add(new AzureMetadata(url, platform));
    }

    @Option(names = "--from-waagent", paramLabel = "DIR", description = "read the Azure agent's directory")
    void waagent(Path folder) {
        sources.add(new Waagent(folder));
    }

    @Option(names = "--from-vmware-guestinfo", description = "read VMware guestinfo with vmware-rpctool")
    void vmware(boolean wanted) {
        if (wanted) {
            sources.add(Guestinfo.ofHypervisor("vmware-rpctool", "vmtoolsd", http));
        }
    }

    @Option(names = "--from-vmware-ovf-env", paramLabel = "FILE", description = "read an OVF environment file")
    void ovfEnvironment(Path file) {
        sources.add(Guestinfo.ofFile(file, http));
    }

    @Option(names = "--from-proc-cmdline", description = "use cloud-config-url from the kernel command line")
    void procCmdline(boolean wanted) {
        if (wanted) {
            sources.add(new ProcCmdline(ProcCmdline.LINUX, http));
        }
    }

    void convertNetconf(String format) {
        netconf = format;
    }

    void ignoreFailure(boolean ignore) {
        ignoresFailure = ignore;
    }

    /// The places in which a platform leaves user-data for a CoreOS machine.
    List<Datasource> platformDefaults(Path root) {
        return List.of(
                new ConfigDrive(root.resolve("media/configdrive")),
                new ConfigDrive(root.resolve("media/configvirtfs")),
                Guestinfo.ofFile(root.resolve("media/ovfenv/ovf-env.xml"), http),
                new ProcCmdline(root.resolve("proc/cmdline"), http));
    }

    /// The scope on the command line.
    Optional<Scope> scope() {
        return Optional.ofNullable(scope);
    }

    Scope scopeOf(Datasource source) {
        return scope().orElse(source instanceof CloudInit ? Scope.COREOS : Scope.ALL);
    }

    boolean isEmpty() {
        return sources.isEmpty();
    }

    /// Marks an unattended boot. Accounts and keys are then made in spite of errors.
    SourceOptions unattended() {
        unattended = true;
        return this;
    }

    boolean isUnattended() {
        return unattended;
    }

    boolean ignoresFailure() {
        return ignoresFailure;
    }

    boolean isLenient() {
        return lenient || unattended;
    }

    /// The format of the network configuration, or null for none.
    @Nullable
    NetconfFormat netconf() throws CommandFailed {
        if (netconf == null || netconf.isEmpty()) {
            return null;
        }
        return NetconfFormat.of(netconf)
                .orElseThrow(() -> new CommandFailed("unknown format --convert-netconf '%s'; the formats are %s"
                        .formatted(netconf, NetconfFormat.WORDS)));
    }

    /// The datasource: a named file, or the first source that is available.
    ///
    /// @param file null when the command line names sources
    Datasource choose(@Nullable Path file) throws CommandFailed, InterruptedException {
        if (file != null && sources.isEmpty()) {
            return new FileSource(file);
        }
        if (file != null) {
            throw new CommandFailed("user-data %s and a --from option were both given; omit one".formatted(file));
        }
        if (sources.isEmpty()) {
            throw new CommandFailed("no datasource; name a file, or use a --from option (see --help)");
        }
        return DatasourceSelector.ORIGINAL
                .select(sources)
                .orElseThrow(() -> new CommandFailed("no datasource was available in time: "
                        + String.join(
                                ", ", sources.stream().map(Datasource::name).toList())));
    }
}
