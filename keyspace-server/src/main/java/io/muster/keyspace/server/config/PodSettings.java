package io.muster.keyspace.server.config;

import io.muster.keyspace.membership.MemberInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The place of a member in a StatefulSet.
///
/// @param set the name of the StatefulSet, and of its ConfigMap and client service
/// @param api the URL of the Kubernetes API
/// @param account the directory with the service account's files
/// @param node the name of the pod's node; empty if the chart does not pass it
/// @param revision the pod's revision of the StatefulSet; empty if the chart does not pass it
/// @param gracePeriod the time from SIGTERM to SIGKILL
/// @param generatedSecret the Secret in which the pods create the cluster secret; empty if they do not
public record PodSettings(
        String set,
        int ordinal,
        String peerUrl,
        String api,
        Path account,
        String node,
        String revision,
        Duration gracePeriod,
        String generatedSecret) {
    private static final String GRACE_PERIOD = "MUSTER_GRACE_PERIOD_SECONDS";
    // Leaves the time to close the member.
    private static final Duration CLOSING_TIME = Duration.ofSeconds(20);
    private static final String ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

    static Optional<PodSettings> read(FlagValues values, Consumer<String> faults) {
        String name = values.text("name");
        String url = values.text("initial-advertise-peer-urls");
        Matcher parts = Pattern.compile("([a-z0-9-]+)-(0|[1-9][0-9]{0,3})").matcher(name);
        if (!parts.matches() || !url.matches("https?://" + name + "\\.[^,/]+")) {
            faults.accept("--join=kubernetes cannot use the name " + name + " with " + url
                    + "; use the pod's name, and one peer URL with the host POD.SERVICE");
            return Optional.empty();
        }
        // All pods share their flags, so each would form a cluster of its own.
        if (values.isOn("force-new-cluster")) {
            faults.accept("--force-new-cluster contradicts --join=kubernetes; run etcdctl recover in one pod instead");
        }
        // The default is that of the chart of release 0.3.0.
        String grace = values.variable(GRACE_PERIOD, "120");
        if (!grace.matches("[0-9]{1,9}")) {
            faults.accept(GRACE_PERIOD + "=" + grace + " is invalid; use the pod's terminationGracePeriodSeconds");
            return Optional.empty();
        }
        String host = values.variable("KUBERNETES_SERVICE_HOST", "kubernetes.default.svc");
        String api = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + values.variable("KUBERNETES_SERVICE_PORT", "443");
        return Optional.of(new PodSettings(
                parts.group(1),
                Integer.parseInt(parts.group(2)),
                url,
                api,
                Path.of(values.variable("MUSTER_SERVICE_ACCOUNT_DIR", ACCOUNT)),
                values.variable("MUSTER_NODE_NAME", ""),
                values.variable("MUSTER_POD_REVISION", ""),
                Duration.ofSeconds(Integer.parseInt(grace)),
                values.variable("MUSTER_GENERATED_SECRET", "")));
    }

    /// How long the member may keep running after SIGTERM.
    public Duration stopDelayMax() {
        return gracePeriod.compareTo(CLOSING_TIME) > 0 ? gracePeriod.minus(CLOSING_TIME) : Duration.ZERO;
    }

    public String nameOf(int other) {
        return set + "-" + other;
    }

    public String peerUrlOf(int other) {
        return peerUrl.replace("//" + nameOf(ordinal) + ".", "//" + nameOf(other) + ".");
    }

    /// The beginning of a command for the operator. The peer URL has the host POD.SERVICE.NAMESPACE.
    public String kubectl() {
        Matcher namespace =
                Pattern.compile("//[^.]+\\.[^.]+\\.([^.]+)\\.svc\\b").matcher(peerUrl);
        return namespace.find() ? "kubectl -n " + namespace.group(1) : "kubectl";
    }

    /// The advice for a pod with a volume of a cluster that was lost and restored. It ends with the command.
    public String wayToRejoin() {
        return "To join the restored cluster, give up this volume: " + kubectl() + " delete --wait=false pvc/data-"
                + nameOf(ordinal) + " pod/" + nameOf(ordinal);
    }

    /// The ordinal of a member's pod; -1 for a member outside the StatefulSet.
    public int ordinalOf(MemberInfo member) {
        Matcher host = Pattern.compile("//" + set + "-([0-9]{1,4})\\.").matcher(String.join(",", member.peerUrls()));
        int found = host.find() ? Integer.parseInt(host.group(1)) : -1;
        return member.peerUrls().contains(peerUrlOf(found)) ? found : -1;
    }

    /// The names under which clients reach this pod and the two services, with each length of the domain.
    public List<String> hostNames() {
        List<String> labels = List.of(peerUrl.replaceAll(".*//|:[0-9]+$", "").split("\\.", -1));
        List<String> names = new ArrayList<>();
        for (int end = 2; end <= labels.size(); end++) {
            String domain =
                    labels.subList(2, end).stream().map(label -> "." + label).collect(Collectors.joining());
            names.addAll(List.of(set + domain, labels.get(1) + domain, String.join(".", labels.subList(0, end))));
        }
        return names;
    }
}
