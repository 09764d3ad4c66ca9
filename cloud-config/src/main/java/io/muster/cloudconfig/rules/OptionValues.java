package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.schema.EtcdOptions;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.bytes.GoNumbers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The values that a section passes to its service.
public final class OptionValues {
    /// The options of etcd 0.4, each with those that the member rejects beside it.
    static final Map<String, List<String>> REPLACEMENTS = Map.of(
            "addr", List.of("advertise_client_urls", "listen_client_urls"),
            "bind_addr", List.of("listen_client_urls"),
            "peer_addr", List.of("initial_advertise_peer_urls", "listen_peer_urls"),
            "peer_bind_addr", List.of("listen_peer_urls"));

    private OptionValues() {}

    /// The values by option. For the options of coreos-cloudinit, false and 0 count as not set, as they do there.
    public static Map<String, String> of(OptionSection section, Value.Section options) {
        Map<String, String> values = new LinkedHashMap<>();
        options.values().forEach((option, value) -> {
            String text = text(value);
            boolean unset = text.isEmpty()
                    || (!(value instanceof Value.Text)
                            && (text.equals("false") || text.equals("0"))
                            && (!section.isMember() || EtcdOptions.isOriginal(section, option)));
            if (!unset && whyOmitted(section, options, option).isEmpty()) {
                values.put(option, text);
            }
        });
        if (values.remove(SecretOption.KEY) != null) {
            values.put(SecretOption.FILE_KEY, SecretOption.FILE);
        }
        return values;
    }

    /// Why an option of etcd 0.4 is not passed on. coreos-cloudinit ignores it in this section, so a document that
    /// works there must not stop the member.
    static Optional<String> whyOmitted(OptionSection section, Value.Section options, String option) {
        if (!section.isMember() || option.equals(SecretOption.KEY) || EtcdOptions.isOriginal(section, option)) {
            return Optional.empty();
        }
        if (EtcdOptions.needsCompat(option) && !isV04(options)) {
            return Optional.of("it needs compat: 0.4");
        }
        return REPLACEMENTS.getOrDefault(option, List.of()).stream()
                .filter(other -> options.text(other).isPresent())
                .findFirst()
                .map(other -> other + " replaces it");
    }

    static boolean isV04(Value.Section options) {
        return options.text("compat").filter(word -> word.value().equals("0.4")).isPresent();
    }

    private static String text(Value value) {
        return switch (value) {
            // a folded block ends in a line break that is not part of the value
            case Value.Text text -> text.value().stripTrailing();
            case Value.Flag flag -> Boolean.toString(flag.value());
            case Value.Whole whole -> Long.toString(whole.value());
            case Value.Fraction fraction -> GoNumbers.print(fraction.value());
            case Value.Items _ -> throw new IllegalStateException("an option is no list");
            case Value.Section _ -> throw new IllegalStateException("an option is no section");
        };
    }
}
