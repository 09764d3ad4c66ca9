package io.muster.cloudconfig.schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The options of one section below `coreos`, as text, in the order of the section's table.
///
/// Empty text counts as not set.
public record ServiceOptions(OptionSection section, Map<String, String> values) {
    public ServiceOptions {
        SequencedMap<String, String> ordered = new LinkedHashMap<>();
        for (String option : section.options()) {
            String value = values.get(option);
            if (value != null && !value.isEmpty()) {
                ordered.put(option, value);
            }
        }
        if (ordered.size()
                < values.values().stream().filter(value -> !value.isEmpty()).count()) {
            throw new IllegalArgumentException("not all are options of " + section.key() + ": " + values.keySet());
        }
        values = Collections.unmodifiableSequencedMap(ordered);
    }

    public Optional<String> get(String option) {
        return Optional.ofNullable(values.get(option));
    }

    /// The service's environment variables, in the order of the drop-in.
    public Map<String, String> variables() {
        Map<String, String> variables = new LinkedHashMap<>();
        values.forEach((option, value) -> variables.put(section.variable(option), value));
        return variables;
    }

    /// The text of the service's drop-in: one `Environment=` line for each option, except passwords.
    /// Any user can read such lines with `systemctl show`.
    ///
    /// Quotes, backslashes and line breaks in a value are escaped. Unescaped ones would break the unit.
    ///
    /// @param live false for a directory, where fleet and locksmith get the same drop-ins as from coreos-cloudinit
    public String dropIn(boolean live) {
        return lines("Environment=\"%s=%s\"\n", false, live)
                .collect(Collectors.joining(
                        "",
                        "[Service]\n",
                        passwords(live).isEmpty() ? "" : "EnvironmentFile=" + section.passwordFile() + "\n"));
    }

    /// The text of [OptionSection#passwordFile]; empty without passwords.
    public String passwords(boolean live) {
        return lines("%s=\"%s\"\n", true, live).collect(Collectors.joining());
    }

    private Stream<String> lines(String form, boolean secret, boolean live) {
        boolean hides = live || section.isMember();
        return values.entrySet().stream()
                .filter(option -> (hides && isSecret(option.getKey(), option.getValue())) == secret)
                .map(option -> form.formatted(section.variable(option.getKey()), escaped(option.getValue())));
    }

    private boolean isSecret(String option, String value) {
        return section.isPassword(option)
                || ((option.equals("discovery_proxy") || option.equals("join")) && value.contains("@"));
    }

    /// The text of the service's environment file, without a last line break, as flannel expects it.
    public String environmentFile() {
        return variables().entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .collect(Collectors.joining("\n"));
    }

    /// A value as systemd reads it between double quotes.
    public static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
