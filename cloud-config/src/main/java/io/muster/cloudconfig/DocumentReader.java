package io.muster.cloudconfig;

import io.muster.cloudconfig.document.KeyPositions;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.rules.Deployment;
import io.muster.cloudconfig.rules.EmbeddedFileRules;
import io.muster.cloudconfig.rules.PlaceholderRules;
import io.muster.cloudconfig.rules.Rules;
import io.muster.cloudconfig.rules.SchemaCheck;
import io.muster.cloudconfig.rules.SecretPlacementRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Reads the documents of user-data, merges them, and checks the result.
record DocumentReader(Scope scope, Deployment deployment, Report.Builder report) {
    /// `flatcar` is kept for its finding: it is a common mistake for `coreos`.
    private static final Set<String> COREOS_KEYS = Set.of("coreos", "flatcar");

    /// The merged documents, or empty when none is YAML.
    Optional<Value.Section> read(UserData data) {
        report.addAll(data.formatReport());
        EmbeddedFileRules embedding = new EmbeddedFileRules(report);
        List<Value.Section> documents = new ArrayList<>();
        List<UserData> parts = data.parts();
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i) instanceof UserData.Document(String text, boolean embedded)) {
                Optional<YamlNode> tree = YamlReader.read(text, report);
                if (embedded) {
                    embedding.inner(tree);
                } else if (tree.isPresent()) {
                    embedding.outer(
                            tree.get(),
                            i + 1 < parts.size()
                                    && parts.get(i + 1) instanceof UserData.Document next
                                    && next.embedded());
                }
                check(text, tree).ifPresent(documents::add);
            }
        }
        embedding.finish(scope == Scope.COREOS);
        Optional<Value.Section> merged = documents.stream().reduce(DocumentReader::merge);
        merged.ifPresent(document -> Rules.check(document, deployment, report));
        merged.ifPresent(document -> SecretPlacementRules.check(data.documents(), document, report));
        return merged;
    }

    private Optional<Value.Section> check(String text, Optional<YamlNode> tree) {
        if (tree.isEmpty() && !report.hasErrors()) {
            SchemaCheck.empty(report, Position.START);
        }
        SchemaCheck check = new SchemaCheck(report);
        Optional<Value.Section> document =
                tree.flatMap(whole -> inScope(whole, check)).map(check::document);
        KeyPositions positions = tree.map(KeyPositions::of).orElse(KeyPositions.NONE);
        if (document.isPresent()) {
            PlaceholderRules.check(text, positions, report);
            if (scope == Scope.COREOS) {
                PlaceholderRules.checkOutsideCoreos(text, positions, report);
            }
        }
        if (deployment.addresses() != null) {
            report.addAll(deployment.addresses().unknownIn(text, positions));
        }
        return document;
    }

    private Optional<YamlNode> inScope(YamlNode tree, SchemaCheck check) {
        if (scope == Scope.ALL || !(tree instanceof YamlNode.Mapping mapping)) {
            return Optional.of(tree);
        }
        List<YamlNode.Entry> kept = mapping.entries().stream()
                .filter(entry -> COREOS_KEYS.contains(entry.key()))
                .toList();
        mapping.entries().stream()
                .filter(entry -> !COREOS_KEYS.contains(entry.key()))
                .forEach(check::skip);
        warnOfRepeatedKeys(mapping);
        return kept.isEmpty() ? Optional.empty() : Optional.of(new YamlNode.Mapping(mapping.at(), kept));
    }

    /// cloud-init silently drops the first value, which may write the `coreos` section or install the package.
    private void warnOfRepeatedKeys(YamlNode.Mapping top) {
        Map<String, YamlNode.Entry> seen = new LinkedHashMap<>();
        for (YamlNode.Entry entry : top.entries()) {
            YamlNode.Entry first =
                    entry.merged() || COREOS_KEYS.contains(entry.key()) ? null : seen.putIfAbsent(entry.key(), entry);
            if (first != null) {
                report.warning(
                        entry.at(),
                        FindingCode.DUPLICATE_KEY,
                        "%s is set again, first in line %d"
                                .formatted(Quoted.of(entry.key()), first.at().line()),
                        "cloud-init uses only the last one: join them");
            }
        }
    }

    /// Later values win, except for the hostname: Flatcar's coreos-cloudinit takes the first.
    private static Value.Section merge(Value.Section first, Value.Section second) {
        Map<String, Value> values = new LinkedHashMap<>(first.values());
        second.values().forEach((key, value) -> values.merge(key, value, Value::joined));
        first.text("hostname").ifPresent(hostname -> values.put("hostname", hostname));
        return new Value.Section(first.at(), values);
    }
}
