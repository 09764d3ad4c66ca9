package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the addresses of a member whose placeholder stays empty. The member would not start, advertise a URL without a
/// host, or listen on every interface.
public final class UnsetAddresses {
    private static final Pattern OPTION = Pattern.compile(".*_urls|.*addr|initial_cluster|join|discovery(_endpoints)?");
    private static final Pattern BEFORE_HOST = Pattern.compile("(?i)(://\\[?|addr[= ]\"?)$");

    private UnsetAddresses() {}

    /// The cause and remedy for the first such address.
    public static Optional<String> find(Value.Section document, Addresses addresses) {
        List<String> found = new ArrayList<>();
        DeclaredMember.all(document).stream().findFirst().ifPresent(member -> member.values()
                .forEach((option, value) -> {
                    if (OPTION.matcher(option).matches() && !member.elsewhere().contains(option)) {
                        Addresses.forEachPlaceholder(value, (placeholder, _, _) -> {
                            if (addresses.address(placeholder.group(2)) == null) {
                                found.add(message(
                                        "coreos." + member.section().key() + "." + option, placeholder.group(2)));
                            }
                        });
                    }
                }));
        for (Value.Text text : MemberUnitTexts.of(document).own()) {
            Addresses.forEachPlaceholder(text.value(), (placeholder, line, _) -> {
                String before = line.substring(Math.max(0, placeholder.start() - 8), placeholder.start());
                if (addresses.address(placeholder.group(2)) == null
                        && BEFORE_HOST.matcher(before).find()) {
                    found.add(message("the text at line " + text.at().line(), placeholder.group(2)));
                }
            });
        }
        return found.stream().findFirst();
    }

    private static String message(String place, String name) {
        return ("$%s has no value on this machine, so the member's URL in %s has no host; set COREOS_%s in the"
                        + " environment or /etc/environment, pass --%s, or write an address that the machine has")
                .formatted(name, place, name.toUpperCase(Locale.ROOT), name.replace('_', '-'));
    }
}
