package io.muster.agent.machine;

import io.muster.agent.machine.LeaveRecord.Fact;
import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.schema.UnitCommand;
import io.muster.cloudconfig.unit.ServiceEnvironment;
import io.muster.cloudconfig.unit.Specifiers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/// The systemd unit that runs this machine's member or proxy.
public final class MemberService {
    // Written by choose-member.sh.
    private static final String LAST_UNIT = "/var/lib/muster/member-unit";
    private static final String JOIN_VARIABLES = "/run/muster/join.env";
    private static final String CONDITION = "ConditionPathExists=!" + Fact.LEFT.path;

    private final Root root;
    private final CommandRunner host;
    private final Systemctl systemd;
    private final String unit;

    private MemberService(Root root, CommandRunner host, String unit) {
        this.root = root;
        this.host = host;
        this.systemd = new Systemctl(host);
        this.unit = unit;
    }

    /// The unit that ran the member last. Units of the user do not record that, so a running one is next.
    public static MemberService find(Root root, CommandRunner host) throws IOException, StepFailed {
        String last = root.read(LAST_UNIT).orElse("").strip();
        if (JobGraph.MEMBERS.contains(last)) {
            return new MemberService(root, host, last);
        }
        for (String unit : JobGraph.MEMBERS) {
            if (new Systemctl(host).state(unit).isUp()
                    || root.read(leftDropIn(unit)).isPresent()) {
                return new MemberService(root, host, unit);
            }
        }
        return new MemberService(root, host, "etcd2.service");
    }

    public String name() {
        return unit;
    }

    public String machineId() throws IOException, StepFailed {
        return root.read("/etc/machine-id")
                .map(String::strip)
                .filter(id -> !id.isEmpty())
                .orElseThrow(() -> new StepFailed("/etc/machine-id is empty; run systemd-machine-id-setup"));
    }

    /// The variables that the server gets. A flag counts as its variable.
    public Map<String, String> environment() throws IOException, StepFailed {
        List<String> texts = new ArrayList<>();
        texts.add(UnitLoadPath.text(root, unit)
                .orElseThrow(() -> new StepFailed(unit + " is not installed; install the muster package")));
        texts.addAll(UnitLoadPath.dropIns(root, unit));
        var specifiers = new Specifiers(
                unit, root.read("/proc/sys/kernel/hostname").orElse("localhost").strip(), machineId());
        Map<String, String> variables = ServiceEnvironment.of(texts, specifiers, root::read);
        if (texts.stream().noneMatch(text -> text.contains("etcd-wrapper"))) {
            return variables;
        }
        // As etcd-wrapper does.
        String options = variables.getOrDefault("ETCD_OPTS", "");
        String certificates = variables.getOrDefault("ETCD_SSL_DIR", "/etc/ssl/certs") + "/";
        String data = variables.getOrDefault("ETCD_DATA_DIR", "/var/lib/etcd");
        texts.replaceAll(text -> text.replace("etcd-wrapper", "etcd").replace("$ETCD_OPTS", options));
        Map<String, String> wrapped = ServiceEnvironment.of(texts, specifiers, root::read);
        wrapped.keySet().removeAll(Set.of("ETCD_OPTS", "ETCD_SSL_DIR"));
        wrapped.replaceAll((_, value) -> value.equals(data)
                ? value
                : value.replaceFirst("^/etc/ssl/certs/", Matcher.quoteReplacement(certificates))
                        .replaceFirst("^/var/lib/etcd(?=/|$)", Matcher.quoteReplacement(data)));
        return wrapped;
    }

    public boolean isActive() throws IOException, StepFailed {
        return systemd.state(unit).isActive();
    }

    /// Whether it has ended since its last start, even if systemd will start it again.
    public boolean hasEnded() throws IOException, StepFailed {
        UnitState state = systemd.state(unit);
        return state.awaitsRestart() || (!state.isUp() && !state.hasJob());
    }

    /// Returns at once.
    public void start() throws IOException, StepFailed {
        CommandRunner.Result queued = systemd.enqueue(UnitCommand.START, unit);
        if (!queued.ok()) {
            throw new StepFailed("cannot start %s: %s".formatted(unit, queued.output()));
        }
    }

    public void stop() throws IOException, StepFailed {
        systemd.stop(unit);
    }

    /// Stops it, and makes systemd skip later starts. Unlike masking, that fails no command that starts it.
    public void keepStopped() throws IOException, StepFailed {
        new LeaveRecord(root).add(Fact.LEFT);
        if (!UnitLoadPath.text(root, unit).orElse("").contains(CONDITION)) {
            root.write(leftDropIn(unit), Bytes.of("[Unit]\n" + CONDITION + "\n"), 0644, Ownership.ROOT);
            systemd.reload();
        }
        stop();
    }

    /// Adds variables that override the unit's own, until [#endOverride] or a reboot.
    public void override(Map<String, String> variables) throws IOException, StepFailed {
        String text = variables.entrySet().stream()
                .map(variable ->
                        variable.getKey() + "=\"" + variable.getValue().replaceAll("[\\\\\"$`]", "\\\\$0") + "\"\n")
                .collect(Collectors.joining());
        root.writeSecret(JOIN_VARIABLES, Bytes.of(text));
        root.write(
                joinDropIn(), Bytes.of("[Service]\nEnvironmentFile=-" + JOIN_VARIABLES + "\n"), 0644, Ownership.ROOT);
        systemd.reload();
    }

    public boolean isOverridden() throws IOException {
        return root.read(joinDropIn()).isPresent();
    }

    public void endOverride() throws IOException, StepFailed {
        root.delete(JOIN_VARIABLES);
        if (root.delete(joinDropIn())) {
            systemd.reload();
        }
    }

    /// The last lines that the server has logged.
    public String log(int lines) throws IOException {
        return host.query(List.of(
                        "journalctl", "--boot", "--quiet", "--output=cat", "--lines=" + lines, "_SYSTEMD_UNIT=" + unit))
                .output();
    }

    // The last in order, so that its file overrides all others.
    private String joinDropIn() {
        return "/run/systemd/system/" + unit + ".d/zz-muster-join.conf";
    }

    private static String leftDropIn(String unit) {
        return "/etc/systemd/system/" + unit + ".d/zz-muster-left.conf";
    }
}
