package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.unit.UnitText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rules for ports that two services of one machine listen on. They compare the addresses of the members that
/// start, and the sockets that the document starts.
final class PortRules {
    private static final Pattern ADDRESS =
            Pattern.compile("(?:https?://)?(?<host>\\[[^\\]]*]|[^:/,\\s\\[]*):(?<port>[0-9]{1,5})/?");
    private static final Set<String> EVERYWHERE = Set.of("", "*", "0.0.0.0", "[::]");
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    /// A limit on comparisons, for documents with thousands of listeners on one port.
    private static final int MAX_COMPARED = 16;

    private static final int MAX_FINDINGS = 50;

    private final Report.Builder report;
    private final Map<String, List<Listener>> listeners = new HashMap<>();
    private int reported;

    private PortRules(Report.Builder report) {
        this.report = report;
    }

    /// @param text the setting
    /// @param index of the address in it
    /// @param what the name of the setting
    private record Listener(String host, Value.Text text, int index, String what) {
        Position at() {
            return text.at(index);
        }

        // Except for peers, one socket serves both schemes.
        boolean sharesSocket(Listener other) {
            return what.equals(other.what)
                    && !what.equals("listen_peer_urls")
                    && host.equals(other.host)
                    && isSecure() != other.isSecure();
        }

        private boolean isSecure() {
            return text.value().startsWith("https:", index);
        }

        boolean meets(Listener other) {
            return host.equals(other.host)
                    || EVERYWHERE.contains(host)
                    || EVERYWHERE.contains(other.host)
                    || (LOOPBACK.contains(host) && LOOPBACK.contains(other.host));
        }
    }

    static void check(Value.Section coreos, Report.Builder report) {
        List<Value.Section> units = coreos.sections("units");
        boolean first = MemberStartRules.isStarted(OptionSection.ETCD, units);
        boolean second = MemberStartRules.isStarted(OptionSection.ETCD2, units);
        PortRules rules = new PortRules(report);
        coreos.section(OptionSection.ETCD2.key()).ifPresent(member -> {
            rules.urls(member, "listen_client_urls");
            rules.urls(member, "listen_peer_urls");
            rules.urls(member, "listen_metrics_urls");
        });
        PortRules others = first && second ? rules : new PortRules(report);
        coreos.section(OptionSection.ETCD.key()).ifPresent(member -> {
            others.urls(member, member.text("bind_addr").isPresent() ? "bind_addr" : "addr");
            others.urls(member, member.text("peer_bind_addr").isPresent() ? "peer_bind_addr" : "peer_addr");
        });
        for (Value.Section unit : units) {
            if (unit.text("name")
                            .filter(name -> name.value().endsWith(".socket"))
                            .isPresent()
                    && MemberStartRules.isStarted(unit)) {
                unit.text("content").ifPresent(rules::socket);
            }
        }
    }

    private void urls(Value.Section member, String option) {
        member.text(option).ifPresent(text -> {
            Matcher address = ADDRESS.matcher(text.value());
            while (address.find()) {
                add(address, text, address.start(), option);
            }
        });
    }

    private void socket(Value.Text content) {
        for (UnitText.Word word : UnitText.words(content.value(), Set.of("ListenStream"))) {
            Matcher address = ADDRESS.matcher(word.word().matches("[0-9]{1,5}") ? ":" + word.word() : word.word());
            if (address.matches()) {
                add(address, content, word.index(), "ListenStream");
            }
        }
    }

    private void add(Matcher address, Value.Text text, int index, String what) {
        Listener listener = new Listener(address.group("host"), text, index, what);
        List<Listener> same = listeners.computeIfAbsent(address.group("port"), port -> new ArrayList<>());
        if (reported < MAX_FINDINGS) {
            same.stream()
                    .limit(MAX_COMPARED)
                    .filter(other -> listener.meets(other) && !listener.sharesSocket(other))
                    .findFirst()
                    .ifPresent(other -> report(address.group("port"), listener, other));
        }
        same.add(listener);
    }

    private void report(String port, Listener one, Listener other) {
        reported++;
        boolean inOrder = one.at().compareTo(other.at()) >= 0;
        Listener later = inOrder ? one : other;
        Listener earlier = inOrder ? other : one;
        report.warning(
                later.at(),
                FindingCode.PORT_CLASH,
                "%s uses port %s, which %s in line %d uses already"
                        .formatted(
                                later.what(), port, earlier.what(), earlier.at().line()),
                "give one of them another port");
    }
}
